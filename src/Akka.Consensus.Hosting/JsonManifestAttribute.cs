namespace Akka.Consensus.Hosting;

/// <summary>
/// Sets the name under which <see cref="JsonSerializerExtensions.WithJsonSerializer"/> stores a type. The default is the type's simple
/// name. When you rename a type, give it its former name here, so that stored data stays readable. Derived types do not inherit the name.
/// </summary>
/// <param name="name">The manifest, which is unique among the types of the marker interface.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, Inherited = false)]
public sealed class JsonManifestAttribute(string name) : Attribute
{
    /// <summary>The manifest.</summary>
    public string Name { get; } = name;
}
