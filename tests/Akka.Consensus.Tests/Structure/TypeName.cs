namespace Akka.Consensus.Tests.Structure;

/// <summary>A top-level type. Its nested types count as part of it.</summary>
internal readonly record struct TypeName(string Namespace, string Name)
{
    public override string ToString() => $"{Namespace}.{Name}";
}

/// <summary>One type refers to another.</summary>
internal readonly record struct Arrow(TypeName From, TypeName To);
