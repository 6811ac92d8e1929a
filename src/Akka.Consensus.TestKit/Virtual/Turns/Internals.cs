using System.Reflection;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>Finds private members of .NET and Akka.NET, which have no public way to control their scheduling.</summary>
/// <remarks>Each method throws a <see cref="MissingMemberException"/> if another version lacks the member.</remarks>
internal static class Internals
{
    private const BindingFlags Any = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    /// <summary>A type of the namespace System.Threading.</summary>
    public static Type Threading(string name) => Find(typeof(ThreadPool), name);

    /// <summary>A type of the namespace System.Runtime.CompilerServices.</summary>
    public static Type CompilerServices(string name) => Find(typeof(System.Runtime.CompilerServices.RuntimeHelpers), name);

    /// <summary>A type of the namespace System.Threading.Channels.</summary>
    public static Type Channels(string name) => Find(typeof(System.Threading.Channels.Channel), name);

    public static FieldInfo Field(this Type type, string name) =>
        type.GetField(name, Any) ?? throw new MissingMemberException(type.Name, name);

    public static PropertyInfo Property(this Type type, string name) =>
        type.GetProperty(name, Any) ?? throw new MissingMemberException(type.Name, name);

    public static MethodInfo Method(this Type type, string name) =>
        type.GetMethod(name, Any) ?? throw new MissingMemberException(type.Name, name);

    /// <summary>Null if a member is missing. The simulation then refuses only the code that needs it.</summary>
    public static T? Optional<T>(Func<T> create)
        where T : class
    {
        try
        {
            return create();
        }
        catch (Exception changed) when (changed is MissingMemberException or ArgumentException or InvalidCastException)
        {
            return null;
        }
    }

    private static Type Find(Type sibling, string name) =>
        sibling.Assembly.GetType($"{sibling.Namespace}.{name}") ?? throw new MissingMemberException(sibling.Namespace, name);
}
