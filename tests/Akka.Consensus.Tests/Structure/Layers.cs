namespace Akka.Consensus.Tests.Structure;

/// <summary>
/// The folders of a project. A folder is the first namespace segment below the project's namespace. The folders form layers, and each may
/// refer only to those below it, which also rules out cycles.
/// </summary>
/// <param name="project">The project's root namespace.</param>
/// <param name="folders">All folders, the lowest first. Folders in the same layer must not refer to each other.
/// "A+B" counts as one folder.</param>
/// <remarks>
/// The root namespace is the folder named "". If it is not listed, it is the project's API, which has types of all layers. Each of these
/// types counts as part of the highest folder that it refers to.
/// </remarks>
internal sealed class Layers(string project, params string[][] folders)
{
    private const string Top = "";
    private const int Lowest = -1;
    private const int Shown = 5;

    private bool HasApi => !folders.Any(line => line.Contains(Top));

    /// <summary>Returns a description of each violation; empty if there are none.</summary>
    /// <param name="arrows">All references in the project.</param>
    /// <param name="known">Known upward references between folders. Each must still exist.</param>
    public IReadOnlyList<string> Judge(IReadOnlySet<Arrow> arrows, params IReadOnlyCollection<(string From, string To)> known)
    {
        var folderOf = Place(arrows);
        var missing = folderOf.Values.Distinct().Where(folder => folder != Top && RankOf(folder) == Lowest).Order()
            .Select(folder => $"{project}.{folder} has no place among the layers: add it to them").ToList();
        if (missing.Count > 0)
            return missing;

        var upward = arrows.Where(arrow => folderOf.ContainsKey(arrow.From) && folderOf.ContainsKey(arrow.To))
            .GroupBy(arrow => (From: folderOf[arrow.From], To: folderOf[arrow.To]))
            .Where(group => group.Key.From != group.Key.To && RankOf(group.Key.From) <= RankOf(group.Key.To))
            .OrderBy(group => group.Key)
            .ToList();
        return
        [
            .. upward.Where(group => !known.Contains(group.Key)).Select(group => Describe(group.Key, [.. group], folderOf)),
            .. known.Except(upward.Select(group => group.Key))
                .Select(gone => $"{gone.From} refers to {gone.To} no more: take that out of the known exceptions"),
        ];
    }

    private string Describe((string From, string To) between, IReadOnlyList<Arrow> arrows, Dictionary<TypeName, string> folderOf)
    {
        var types = arrows.Select(arrow => $"\n    {Show(arrow.From)} -> {Show(arrow.To)}").Order(StringComparer.Ordinal).Take(Shown);
        var more = arrows.Count > Shown ? $"\n    and {arrows.Count - Shown} more" : "";
        return $"{between.From} must not refer to {between.To}, which is not below it:{string.Concat(types)}{more}\n"
            + "  Move what is referred to further down, or let the lower folder call an interface of its own.";

        string Show(TypeName type) => type.Namespace == project && HasApi
            ? $"{type.Name} (which refers to {folderOf[type]})"
            : type.ToString()[(project.Length + 1)..];
    }

    /// <summary>
    /// Maps each type to its folder. Types outside the project's namespace, such as a program's entry type, are left out.
    /// </summary>
    private Dictionary<TypeName, string> Place(IReadOnlySet<Arrow> arrows)
    {
        var folderOf = arrows.SelectMany(arrow => new[] { arrow.From, arrow.To }).Distinct()
            .Where(type => type.Namespace == project || type.Namespace.StartsWith(project + ".", StringComparison.Ordinal))
            .ToDictionary(type => type, type => type.Namespace == project ? Top : FolderOf(type.Namespace[(project.Length + 1)..]));
        if (!HasApi)
            return folderOf;

        // An API type may depend on another one, so types are raised until nothing changes.
        var ofApi = arrows.Where(arrow => arrow.From.Namespace == project && folderOf.ContainsKey(arrow.To)).ToList();
        while (ofApi.Find(arrow => RankOf(folderOf[arrow.To]) > RankOf(folderOf[arrow.From])) is { From.Name: not null } rising)
            folderOf[rising.From] = folderOf[rising.To];
        return folderOf;
    }

    // A subfolder belongs to its parent, unless it is listed itself.
    private string FolderOf(string path) => Listed(path) ?? Listed(path.Split('.')[0]) ?? path.Split('.')[0];

    private string? Listed(string path) => folders.SelectMany(line => line).FirstOrDefault(folder => folder.Split('+').Contains(path));

    private int RankOf(string folder) => Array.FindIndex(folders, line => line.Contains(folder));
}
