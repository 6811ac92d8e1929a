using System.Reflection;

namespace Akka.Consensus;

/// <summary>
/// Names the members that were removed on purpose from a state, an operation, an event or a map's value. Otherwise stored data that has
/// them counts as that of a later release, and nothing that was read from it is stored again.
/// </summary>
/// <param name="names">
/// Their names in C#, and any name that <c>[JsonPropertyName]</c> gave them. For an object, also list its members, as in
/// <c>"Address", "Address.Street"</c>.
/// </param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, AllowMultiple = true)]
public sealed class RetiredMembersAttribute(params string[] names) : Attribute
{
    /// <summary>The names.</summary>
    public IReadOnlyList<string> Names { get; } = names;

    /// <summary>The retired members of a type, each split at its periods.</summary>
    internal static string[][] PathsOf(Type type) =>
        [.. type.GetCustomAttributes<RetiredMembersAttribute>().SelectMany(retired => retired.Names).Select(name => name.Split('.'))];
}
