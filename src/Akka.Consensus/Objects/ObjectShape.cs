using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.ComponentModel;
using System.Reflection;
using Akka.Actor;
using Akka.Event;
using Akka.Util;

namespace Akka.Consensus.Objects;

/// <summary>What copies and comparisons need to know about a type of the application.</summary>
internal sealed class ObjectShape
{
    private const BindingFlags Own = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConcurrentDictionary<Type, ObjectShape> Known = [];

    private static readonly Type[] Services =
    [
        typeof(Delegate), typeof(MemberInfo), typeof(ISurrogated), typeof(ActorSystem), typeof(ActorBase), typeof(IActorContext),
        typeof(ILoggingAdapter), typeof(IServiceProvider), typeof(TimeZoneInfo), typeof(Google.Protobuf.ByteString),
    ];

    private ObjectShape(Type type)
    {
        var parts = Immutability.Ancestry(type).ToList();
        Fields = [.. parts.SelectMany(part => part.GetFields(Own))];
        var finalized = parts.FindAll(part => part.GetMethod("Finalize", Own, Type.EmptyTypes) is not null);
        var isService = Array.Exists(Services, type.IsAssignableTo) && !parts.Contains(typeof(MarshalByValueComponent));
        HasFinalizer = finalized.Count > 0;
        IsHandle = !isService && !type.IsArray && (finalized.Exists(OwnsResource) || IsIn(type, "System.Threading.Channels"));
        IsOpaque = isService || IsHandle
            || (!type.IsArray && IsIn(type, "System.Threading", "System.Reflection", "System.Globalization", "System.Net.Http",
                "System.Text.RegularExpressions", "Microsoft.Extensions.Logging"));
        IsShared = !IsHandle && (IsOpaque || Immutability.HoldsForSubtypes(type));
        Bag = parts.Find(part => Is(part, typeof(ConcurrentBag<>)));
        IsLazy = Is(type, typeof(Lazy<>));
        IsQuery = !type.IsArray && (type.Name.StartsWith('<') || IsIn(type, "System.Linq"));
        HidesItems = Is(type, typeof(ImmutableArray<>)) || type.Name is "<>z__ReadOnlyArray`1" or "<>z__ReadOnlyList`1";
        OpenFields = IsShared ? [] : Array.FindAll(Fields, f => f.DeclaringType != Bag && !Immutability.HoldsForSubtypes(f.FieldType));
        var isPersistent = type.Namespace == "System.Collections.Immutable" && type.Name != "Builder";
        IsReadOnly = !type.IsArray && (type.IsValueType || isPersistent || Array.TrueForAll(Fields, field => field.IsInitOnly));
        FrozenFlag = isPersistent ? Array.Find(Fields, field => field.Name == "_frozen") : null;
        var constants = IsShared ? [] : parts.SelectMany(part => part.GetFields((Own & ~BindingFlags.Instance) | BindingFlags.Static))
            .Where(field => field.IsInitOnly && field.FieldType == field.DeclaringType).ToArray();
        Choices = constants.Length > 1 ? constants : [];
        IsCollection = type.IsArray || parts.Exists(IsStandardCollection);
        IsOrdered = IsCollection && (PromisesOrder(type) || Is(type, typeof(ConcurrentStack<>)));
        ContentFields = Array.FindAll(Fields, field => !IsStandardCollection(field.DeclaringType!));
        IsShownByText = !type.IsGenericType && IsIn(type, "System.", "Newtonsoft.Json.Linq") && type.Namespace != "System.Data"
            && type.GetMethod(nameof(ToString), Type.EmptyTypes)?.DeclaringType is { } owner
            && owner != typeof(object) && owner != typeof(ValueType);
    }

    /// <summary>All instance fields, including private and inherited ones.</summary>
    public FieldInfo[] Fields { get; }

    /// <summary>The fields that may refer to something mutable.</summary>
    public FieldInfo[] OpenFields { get; }

    /// <summary>The fields apart from the internals of a standard collection, which depend on its history.</summary>
    public FieldInfo[] ContentFields { get; }

    /// <summary>Whether it is a service or a handle, whose fields are not the application's data.</summary>
    public bool IsOpaque { get; }

    /// <summary>Whether it may have data that can be neither copied nor compared, such as a file or native memory.</summary>
    public bool IsHandle { get; }

    public bool HasFinalizer { get; }

    public bool IsLazy { get; }

    /// <summary>Whether it may compute new items for each enumeration.</summary>
    public bool IsQuery { get; }

    /// <summary>Whether it wraps an array or list that nobody can change, as a read-only collection expression does.</summary>
    public bool HidesItems { get; }

    /// <summary>The ConcurrentBag that it is or extends; null for other types.</summary>
    public Type? Bag { get; }

    /// <summary>Whether no value of this type needs a copy.</summary>
    public bool IsShared { get; }

    /// <summary>Whether its own fields never change.</summary>
    public bool IsReadOnly { get; }

    /// <summary>Whether it has setters, or is a mutable collection. The fields of a query only hold its position.</summary>
    public bool ChangesInPlace => !IsReadOnly && !(IsCollection && IsQuery);

    /// <summary>In a node of an immutable collection: the field that is false while a builder may still change the node.</summary>
    public FieldInfo? FrozenFlag { get; }

    /// <summary>The static instances of a class that serves as an enum. They are compared by reference.</summary>
    public FieldInfo[] Choices { get; }

    public bool IsCollection { get; }

    public bool IsOrdered { get; }

    /// <summary>Whether it is a library's type whose text is its content, such as a StringBuilder or a JSON node.</summary>
    public bool IsShownByText { get; }

    /// <summary>Only lists, queues and stacks promise an order.</summary>
    public static bool PromisesOrder(Type collection)
    {
        var names = collection.GetInterfaces().Append(collection).Select(t => t.Name.Split('`')[0]).ToList();
        return names.Exists(n => n is "IList" or "IReadOnlyList" or "IImmutableQueue" or "Queue" or "LinkedList"
            or "IImmutableStack" or "Stack") && !names.Exists(n => n.EndsWith("Set", StringComparison.Ordinal));
    }

    public static ObjectShape Of(Type type) => Known.GetOrAdd(type, static type => new ObjectShape(type));

    public static bool Is(Type type, Type generic) => type.IsGenericType && type.GetGenericTypeDefinition() == generic;

    // The compiler's types for collection expressions and iterators have names that begin with a bracket.
    private static bool IsStandardCollection(Type type) => !type.IsValueType && type.IsAssignableTo(typeof(System.Collections.IEnumerable))
        && (type.Name.StartsWith('<') || IsIn(type, "System.Collections", "System.Linq", "Google.Protobuf"))
        && !IsIn(type, "System.Collections.Specialized");

    // The base class of DataTable has a finalizer only for the dispose pattern, as have many classes of applications.
    private static bool OwnsResource(Type finalized) => finalized != typeof(MarshalByValueComponent)
        && (IsIn(finalized, "System", "Microsoft")
            || finalized.GetFields(Own).Select(f => f.FieldType).Any(f => f.IsPointer || f == typeof(nint) || f == typeof(nuint)
                || f.IsAssignableTo(typeof(IDisposable)) || IsIn(f, "System.Runtime.InteropServices")));

    private static bool IsIn(Type type, params string[] namespaces) =>
        Array.Exists(namespaces, name => type.Namespace?.StartsWith(name, StringComparison.Ordinal) == true);
}
