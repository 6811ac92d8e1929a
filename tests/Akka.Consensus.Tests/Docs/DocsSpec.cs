using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Consensus.Hosting;
using Akka.Consensus.Lease;
using Xunit;

namespace Akka.Consensus.Tests.Docs;

/// <summary>The manual says what is so, and its pages can be found.</summary>
public sealed partial class DocsSpec
{
    private const string Quotation = "// From ";

    private static readonly string Root = Repository.Root;

    private static readonly string[] TopFolders = ["src", "tests", "docs", "hocon", ".ci"];

    private static readonly string[] Pages = Find("docs", "*.md", SearchOption.AllDirectories);

    private static readonly string[] PackageReadmes =
        [.. Directory.EnumerateDirectories(Path.Combine(Root, "src")).SelectMany(project => Find(project, "README.md"))];

    private static readonly string[] Files = ["README.md", .. Pages, .. PackageReadmes, .. Find(".github", "*.md")];

    // Only the second project references ASP.NET Core.
    private static readonly string[] SampleFolders =
        ["tests/Akka.Consensus.Tests/Docs/Samples", "tests/Akka.Consensus.MultiNode.Tests/Docs/Samples"];

    private static IEnumerable<string> Blocks =>
        Files.SelectMany(file => Page(file).Split("```csharp\n").Skip(1)).Select(block => block.Split("\n```")[0]);

    internal static string Page(string file) => File.ReadAllText(Path.Combine(Root, file));

    [Fact(DisplayName = "The manual's code should be the code that is compiled here, with its packages and using lines, and all be shown")]
    public void The_code_should_be_the_code_that_is_compiled_here()
    {
        var compiled = SampleFolders.SelectMany(folder => Find(folder, "*.cs")).Select(SampleIn).ToHashSet(StringComparer.Ordinal);

        var shown = Blocks.Except(BlocksWith(Quotation)).ToHashSet(StringComparer.Ordinal);

        Assert.All(shown, sample => Assert.StartsWith("// Packages: ", sample, StringComparison.Ordinal));
        Assert.Empty(shown.Except(compiled));
        Assert.Empty(compiled.Except(shown));
    }

    [Fact(DisplayName = "What the manual quotes from a file should be in that file")]
    public void A_quotation_should_be_in_its_file()
    {
        var quoted = BlocksWith(Quotation).Select(b => b.Split('\n', 2)).ToList();

        Assert.NotEmpty(quoted);
        Assert.All(quoted, block => Assert.Contains(block[1], Page(block[0][Quotation.Length..]), StringComparison.Ordinal));
    }

    [Fact(DisplayName = "A voter with the configuration that the manual shows should start")]
    public async Task A_voter_with_the_configuration_shown_should_start()
    {
        var shown = Assert.Single(Page("docs/reference/fixed-ids.md").Split("```\n"),
            b => b.StartsWith("akka {", StringComparison.Ordinal));
        var folder = Directory.CreateTempSubdirectory("akka-consensus-").FullName;
        using var system = ActorSystem.Create("shop", ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = OFF
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
              cluster { log-info = off, seed-nodes = [] }
              consensus.data-dir = {{Quoted(folder)}}
            }
            """).WithFallback(ConfigurationFactory.ParseString(shown)));

        var consensus = Consensus.Get(system);

        Assert.Equal(3, consensus.Settings.Members.Length);
        await system.Terminate();
        Directory.Delete(folder, recursive: true);
    }

    [Fact(DisplayName = "The README should be short enough to be read to its end, and link to every page")]
    public void The_README_should_be_short_and_link_to_every_page()
    {
        Assert.InRange(File.ReadAllLines(Path.Combine(Root, "README.md")).Length, 50, 180);
        Assert.Empty(Pages.Except(LinksOf("README.md").Select(link => link.Split('#')[0])));
    }

    [Fact(DisplayName = "A package's README should link to the manual, and only in the form that packing makes absolute")]
    public void A_packages_README_should_link_to_the_manual() => Assert.All(PackageReadmes, readme =>
    {
        Assert.Contains(LinksOf(readme), link => link.StartsWith("../../docs/", StringComparison.Ordinal));
        Assert.All(LinksOf(readme), link => Assert.StartsWith("../../", link, StringComparison.Ordinal));
    });

    [Fact(DisplayName = "The table of packages should name every package")]
    public void The_table_of_packages_should_name_every_package() => Assert.All(
        PackageReadmes.Select(readme => Page(readme).Split('\n')[0].TrimStart('#', ' ')),
        package => Assert.Contains($"`{package}`", Page("docs/reference/hosting.md").Split("\n## ")[1], StringComparison.Ordinal));

    [Fact(DisplayName = "Every link of the manual to a file or a heading should lead there")]
    public void Every_link_should_lead_there() => Assert.Empty(
        from file in Files
        from link in LinksOf(file)
        where !IsTarget(link.StartsWith('#') ? file + link : Path.Combine(Path.GetDirectoryName(file)!, link))
        select $"{file}: {link}");

    [Fact(DisplayName = "Every page and heading that a message, a comment or a script names should exist")]
    public void Every_page_named_outside_the_manual_should_exist() => Assert.Empty(
        from file in TopFolders.Where(folder => folder != "docs").SelectMany(Tracked).Append("/docker-compose.yml")
        where IsSource(file)
        from match in PageName().Matches(Page(file[1..]))
        where !IsTarget(match.Value)
        select $"{file}: {match.Value}");

    [Fact(DisplayName = "Every path and every spec that the manual names in backticks should exist")]
    public void Every_path_and_spec_should_exist()
    {
        string[] tracked = [.. TopFolders.SelectMany(Tracked)];
        var specs = tracked.Where(path => path.EndsWith(".cs", StringComparison.Ordinal))
            .SelectMany(path => SpecClass().Matches(Page(path[1..]))).Select(m => m.Groups[1].Value).ToHashSet();

        bool Exists(string name, string below) => SpecName().IsMatch(name)
            ? specs.Contains(name)
            : !RepositoryPath().IsMatch(name) || tracked.Any(path => Matches(path + "/", $"/{name.TrimEnd('/')}/", "/" + below));

        // A section may say to which folder its paths are relative. Otherwise any project counts.
        static bool Matches(string path, string name, string below) => path.StartsWith(name, StringComparison.Ordinal)
            || (path.StartsWith(below, StringComparison.Ordinal) && path.Contains(name, StringComparison.Ordinal));

        Assert.Empty(
            from file in Files
            from section in Page(file).Split("\n#")
            from match in Backticks().Matches(section)
            let name = match.Groups[1].Value
            where !name.Contains("/bin/", StringComparison.Ordinal) && !Exists(name, RelativeTo().Match(section).Groups[1].Value)
            select $"{file}: {name}");
    }

    [Fact(DisplayName = "The page on configuration should name every setting")]
    public void The_page_on_configuration_should_name_every_setting()
    {
        // Below these keys are Akka's own settings of dispatchers, mailboxes and plugins.
        static bool IsAkkas(HoconObject section) => section.Items.Keys.Any(key => key is "type" or "class" or "mailbox-type");
        static IEnumerable<string> Keys(HoconObject section) => section.Items.SelectMany(item =>
            !item.Value.IsObject() ? [item.Key] : IsAkkas(item.Value.GetObject()) ? [] : Keys(item.Value.GetObject()));

        var page = Page("docs/reference/configuration.md");

        Assert.All(Keys(Consensus.DefaultConfig().GetConfig("akka.consensus").Root.GetObject()),
            key => Assert.Contains(key + "`", page, StringComparison.Ordinal));
    }

    [Fact(DisplayName = "The manual's HOCON for singletons and shards should be what WithConsensusClustering sets")]
    public void The_configuration_of_leases_should_be_that_of_the_hosting_call()
    {
        var config = ConfigurationFactory.ParseString(Page("docs/reference/clustering.md").Split("```hocon")[1].Split("```")[0]);
        var set = ConsensusClusteringExtensions.SettingsOver(Config.Empty);

        Assert.Equal(Lines(set), Lines(config));
        Assert.Equal(typeof(ConsensusLease),
            Type.GetType(config.GetString(config.GetString("akka.cluster.singleton.use-lease") + ".lease-class"), throwOnError: true));

        static IEnumerable<string> Lines(Config all) =>
            Hosting.GuestSpec.Flatten(all.GetConfig("akka.cluster").Root, "").Select(s => $"{s.Key} = {s.Value}")
                .Order(StringComparer.Ordinal);
    }

    private static IEnumerable<string> BlocksWith(string start) => Blocks.Where(block => block.StartsWith(start, StringComparison.Ordinal));

    // The sample shop keeps its data in its project's folder, and locks those files while it runs.
    private static bool IsSource(string file) => !file.StartsWith("/src/Akka.Consensus.Sample/shop", StringComparison.Ordinal)
        && !file.Contains("/TestResults/", StringComparison.Ordinal);

    /// <summary>Whether a path from the top of the repository exists, and the heading after its #, if it has one.</summary>
    private static bool IsTarget(string link)
    {
        var (path, heading) = (Path.GetFullPath(link.Split('#')[0], Root), link.Split('#').ElementAtOrDefault(1));
        return Path.Exists(path) && (heading is null || HeadingsOf(path).Contains(heading));
    }

    private static string[] Find(string folder, string pattern, SearchOption depth = SearchOption.TopDirectoryOnly) =>
    [
        .. Directory.EnumerateFiles(Path.Combine(Root, folder), pattern, depth)
            .Select(f => Path.GetRelativePath(Root, f).Replace('\\', '/')),
    ];

    /// <summary>The files below a folder, without the build's output. Each path begins with a slash.</summary>
    private static IEnumerable<string> Tracked(string folder) => Find(folder, "*").Select(file => "/" + file)
        .Concat(Directory.EnumerateDirectories(Path.Combine(Root, folder)).Where(d => Path.GetFileName(d) is not ("bin" or "obj"))
            .SelectMany(Tracked));

    /// <summary>What a page shows of a sample's file: the lines before its namespace, and those between each pair of marks.</summary>
    private static string SampleIn(string file)
    {
        var source = Page(file);
        var marked =
            from part in MarkedPart().Matches(source)
            let indent = part.Groups["indent"].Length
            from line in part.Groups["code"].Value.Split('\n')
            select line.Length > indent ? line[indent..] : "";
        var header = source.Split('\n').TakeWhile(line => !line.StartsWith("namespace ", StringComparison.Ordinal));
        return string.Join('\n', header.Concat(marked));
    }

    /// <summary>The relative links of a file.</summary>
    private static IEnumerable<string> LinksOf(string file) =>
        Links().Matches(Page(file)).Select(m => m.Groups[1].Value).Where(link => !link.StartsWith("http", StringComparison.Ordinal));

    // As GitHub makes them.
    private static IEnumerable<string> HeadingsOf(string path) => File.ReadAllLines(path).Where(l => l.StartsWith('#'))
        .Select(l => l.TrimStart('#').Trim().ToLowerInvariant().Replace(' ', '-'))
        .Select(l => string.Concat(l.Where(c => char.IsLetterOrDigit(c) || c is '-' or '_')));

    [GeneratedRegex(@"(?<indent> *)// sample begin\n(?<code>.*?)\n *// sample end", RegexOptions.Singleline)]
    private static partial Regex MarkedPart();

    [GeneratedRegex(@"\bdocs/[\w/-]+\.md(#[\w-]+)?")]
    private static partial Regex PageName();

    [GeneratedRegex(@"\]\(([^)\s]+)\)")]
    private static partial Regex Links();

    [GeneratedRegex(@"`([^`\s]+)`")]
    private static partial Regex Backticks();

    [GeneratedRegex("Paths are relative to `([^`]+)`")]
    private static partial Regex RelativeTo();

    [GeneratedRegex(@"^[A-Z]\w+Spec$")]
    private static partial Regex SpecName();

    [GeneratedRegex(@"class (\w+Spec)\b")]
    private static partial Regex SpecClass();

    [GeneratedRegex(@"^((src|tests|docs|hocon|\.ci)/[\w./-]*|[\w./-]+\.(cs|proto|csproj)|([A-Z][\w.]*/)+)$")]
    private static partial Regex RepositoryPath();
}
