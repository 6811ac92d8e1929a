namespace Akka.Consensus;

/// <summary>
/// Names the members that were removed from a state or an operation on purpose. Otherwise a transactional actor that finds them in its
/// stored data assumes a rollback, and takes no snapshots.
/// </summary>
/// <param name="names">Their names in C#. For an object, also list its members, as in <c>"Address", "Address.Street"</c>.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, AllowMultiple = true)]
public sealed class RetiredMembersAttribute(params string[] names) : Attribute
{
    /// <summary>The names.</summary>
    public IReadOnlyList<string> Names { get; } = names;
}
