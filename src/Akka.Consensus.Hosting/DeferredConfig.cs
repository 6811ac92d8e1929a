using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace Akka.Consensus.Hosting;

/// <summary>Settings whose values are computed when they are read. Merging configurations does not read them.</summary>
internal static class DeferredConfig
{
    /// <param name="values">Returns the values, on each read. One that it lacks is empty.</param>
    /// <param name="texts">The paths of strings and switches.</param>
    /// <param name="lists">The paths of lists.</param>
    public static Config Of(Func<Config> values, IReadOnlyList<string> texts, IReadOnlyList<string> lists)
    {
        var deferred = texts.Concat(lists).Aggregate(new Hocon(""), (hocon, path) => hocon.Add(path, "")).ToConfig();
        foreach (var path in texts.Concat(lists))
            deferred.GetValue(path).NewValue(new Element(values, path, isList: lists.Contains(path)));
        return deferred;
    }

    private sealed class Element(Func<Config> values, string path, bool isList) : IHoconElement
    {
        public bool IsString() => !isList;

        public string GetString() => values().GetString(path, "");

        public bool IsArray() => isList;

        public IList<HoconValue> GetArray() => values().GetValue(path)?.GetArray() ?? [];
    }
}
