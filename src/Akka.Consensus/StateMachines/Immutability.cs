using System.Reflection;
using System.Text.Json.Serialization;

namespace Akka.Consensus;

/// <summary>
/// Decides whether a state may be saved while later commands are applied. A function that changes its state in place breaks the rules, but
/// has always worked. Its snapshots must not become a mix of several states.
/// </summary>
internal static class Immutability
{
    private const BindingFlags OwnFields = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Whether no value of a type can be changed, as far as its declaration shows.</summary>
    public static bool Holds(Type type) => Holds(type, [], sealedOnly: false);

    /// <summary>Like <see cref="Holds(Type)"/>, but false if a subclass of any part could add something mutable.</summary>
    public static bool HoldsForSubtypes(Type type) => Holds(type, [], sealedOnly: true);

    private static bool Holds(Type type, HashSet<Type> seen, bool sealedOnly)
    {
        if (type.IsPrimitive || type.IsEnum || type == typeof(string) || type == typeof(Uri) || type == typeof(System.Numerics.BigInteger)
            || !seen.Add(type))
            return true;
        var isInternal = type.IsNested || (sealedOnly && !type.IsPublic) || type.IsArray;
        if (type.Namespace is "System.Collections.Immutable" or "System.Collections.Frozen" && !isInternal)
            return type.GenericTypeArguments.All(argument => Holds(argument, seen, sealedOnly));
        if (sealedOnly && !type.IsSealed)
            return false;
        var derived = type.GetCustomAttributes<JsonDerivedTypeAttribute>(inherit: false).Select(d => d.DerivedType).ToList();
        if (type.IsArray || type.IsPointer || type == typeof(object) || (type.IsAbstract && derived.Count == 0))
            return false;
        for (var part = type; part is not null; part = part.BaseType)
        {
            // The fields of a struct change only with its place, which is a field of something else.
            if (!part.GetFields(OwnFields).All(field => (field.IsInitOnly || type.IsValueType) && Holds(field.FieldType, seen, sealedOnly)))
                return false;
        }

        return derived.TrueForAll(d => Holds(d, seen, sealedOnly));
    }
}
