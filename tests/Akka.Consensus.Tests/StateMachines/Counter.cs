namespace Akka.Consensus.Tests.StateMachines;

/// <summary>A counter that commands add to.</summary>
internal sealed class Counter : IReplicatedStateMachine
{
    private long _value;

    public static ReadOnlyMemory<byte> Write(long number) => BitConverter.GetBytes(number);

    public static long Read(ReadOnlyMemory<byte> bytes) => BitConverter.ToInt64(bytes.Span);

    public ReadOnlyMemory<byte> Apply(ReadOnlyMemory<byte> command) => Write(_value += Read(command));

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => Write(_value);

    public ReadOnlyMemory<byte> Save() => Write(_value);

    public void Restore(ReadOnlyMemory<byte> saved) => _value = Read(saved);
}
