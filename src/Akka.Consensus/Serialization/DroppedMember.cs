using System.Runtime.CompilerServices;

namespace Akka.Consensus.Serialization;

/// <summary>A member that had a value in JSON, and that the type of this release lacks. The rest may be shown, but never stored.</summary>
/// <param name="Owner">The type that lacks it.</param>
/// <param name="Name">Its name in the JSON.</param>
internal sealed record DroppedMember(Type Owner, string Name)
{
    // Akka's journals and transports pass on only the object that a serializer has returned.
    private static readonly ConditionalWeakTable<object, DroppedMember> Marks = [];

    /// <summary>The JSON from which the marked object was read, if that is needed to pass it on.</summary>
    public byte[]? Source { get; init; }

    /// <summary>This and all further dropped members: the name in the JSON, and that in C# of the member that contains it.</summary>
    public HashSet<(string Parent, string Name)> Paths { get; } = [];

    /// <summary>The cause and the remedy.</summary>
    public string Problem => $"{Owner.Name} was written with a member that this release lacks: '{Name}'. Complete the rollout. If you have "
        + $"renamed the member, keep its stored name with [JsonPropertyName(\"{Name}\")]. If you have removed it on purpose, add "
        + $"[RetiredMembers(\"{Name}\")] to {Owner.Name}.";

    /// <summary>What the reader of this very object has dropped; null if nothing.</summary>
    public static DroppedMember? Of<T>(T value) =>
        !typeof(T).IsValueType && value is not null && Marks.TryGetValue(value, out var dropped) ? dropped : null;

    /// <summary>The member is known to have had only its default.</summary>
    public static void Unmark(object read) => Marks.Remove(read);

    public void Mark(object read) => Marks.AddOrUpdate(read, this);
}
