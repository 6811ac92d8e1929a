using System.Buffers.Binary;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.StateMachines;

// The state machines are the end of a snapshot:
//
//   format 2   nothing, if none is installed; or: their number, and each
//   format 3   -1, their number, each, the pending results, and the length of all that in four bytes
internal partial class StateMachineTable
{
    private const int ThirdFormat = -1;

    // Kinds of answers in a snapshot. Those of the inner state machine are not negative.
    private const int Result = -1;
    private const int Failed = -2;
    private const int Unknown = -3;
    private const int Refused = -4;
    private const int Later = -5;

    private enum Stored
    {
        Unused = 0,
        Inline = 1,
        Lane = 2,
        SuspectLane = 3,
        Retired = 4,
    }

    /// <summary>Finds the copy of one state machine in a snapshot, without reading the sessions and the locks.</summary>
    /// <param name="snapshot">A snapshot of format 3.</param>
    /// <param name="name">The state machine.</param>
    /// <returns>Null if it has none.</returns>
    public static MachineCopy? FindCopy(Snapshot snapshot, string name)
    {
        var end = snapshot.State.Length - sizeof(int);
        var length = end < 0 ? 0 : BinaryPrimitives.ReadInt32LittleEndian(snapshot.State.Copy(end, sizeof(int)));
        var reader = length > 0 && length < end ? new StateReader(snapshot.State.Join()[(end - 1 - length)..]) : null;
        for (var count = reader?.ReadNumber() == ThirdFormat ? reader.ReadCount() : 0; count > 0 && reader is not null; count--)
        {
            var (isWanted, _) = (reader.ReadText() == name, reader.ReadText());
            switch ((Stored)reader.ReadInt())
            {
                case Stored.Inline:
                    reader.ReadBytes();
                    break;
                case Stored.Lane or Stored.SuspectLane:
                    ReadSessions(reader);
                    if (MachineCopy.Read(reader) is var copy && isWanted)
                        return copy;
                    break;
            }
        }

        return null;
    }

    public void Write(StateWriter writer, Answer answer)
    {
        switch (answer)
        {
            case CommandResult { Result: var result }:
                writer.Write(Result);
                writer.Share(result.Bytes);
                break;
            case CommandFailed or Deferred:
                writer.Write(answer is Deferred ? Later : Failed);
                break;
            case NoSuchStateMachine { Reason: Refusal.NotInstalled }:
                writer.Write(Unknown);
                break;
            case NoSuchStateMachine refused:
                writer.Write(Refused);
                writer.Write((int)refused.Reason);
                break;
            default:
                inner.Write(writer, answer);
                break;
        }
    }

    public Answer ReadAnswer(StateReader reader)
    {
        if (reader.PeekNumber() >= 0)
            return inner.ReadAnswer(reader);
        return reader.ReadNumber() switch
        {
            Result => new CommandResult(new Value(reader.ReadBytes().Span)),
            Failed => new CommandFailed(),
            Unknown => new NoSuchStateMachine(),
            Refused => new NoSuchStateMachine((Refusal)reader.ReadInt()),
            Later => Deferred.Instance,
            var kind => throw new InvariantException($"a snapshot has an answer of the unknown kind {kind}"),
        };
    }

    public void Write(StateWriter writer)
    {
        if (_installed.Values.FirstOrDefault(m => m.Lane is { IsUnsaved: true }) is { } unsaved)
            throw new NotSavedException($"The state machine '{unsaved.Name}' has not been saved since the group reached format 3.");
        inner.Write(writer);
        var start = writer.Length;
        if (_hasLanes)
            writer.Write(ThirdFormat);
        else if (_installed.Count == 0)
            return;
        writer.Write(_installed.Count);
        long room = StateMachineLimits.MaxSavedBytes;
        foreach (var machine in _installed.Values)
            Write(writer, machine, ref room);
        if (!_hasLanes)
            return;
        var results = _results.All.ToList();
        writer.Write(results.Count);
        foreach (var (id, result) in results)
        {
            writer.Write(id.Session.Value);
            writer.Write(id.Sequence);
            Write(writer, result ?? Deferred.Instance);
        }

        Span<byte> length = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(length, unchecked((int)(writer.Length - start)));
        writer.Write(length);
    }

    public void Forget()
    {
        inner.Forget();
        _installed.Clear();
        _changes.Clear();
        _notices.Clear();
        _results = new PendingResults();
    }

    public void Read(LogIndex index, StateReader reader)
    {
        inner.Read(index, reader);
        _hasLanes = !reader.IsAtEnd && reader.PeekNumber() == ThirdFormat;
        if (_hasLanes)
            reader.ReadNumber();
        for (var count = reader.IsAtEnd ? 0 : reader.ReadCount(); count > 0; count--)
            ReadMachine(reader);
        if (!_hasLanes)
            return;
        for (var count = reader.ReadCount(); count > 0; count--)
        {
            var id = new RequestId(new SessionId(reader.ReadNumber()), reader.ReadNumber());
            _results.Expect(id);
            if (ReadAnswer(reader) is not Deferred and var result)
                _results.Fill(id, result);
        }

        reader.ReadBytes();
    }

    private static List<SessionId> ReadSessions(StateReader reader) =>
        [.. Enumerable.Range(0, reader.ReadCount()).Select(_ => new SessionId(reader.ReadNumber()))];

    private static void Write(StateWriter writer, InstalledMachine machine, ref long room)
    {
        writer.Write(machine.Name);
        writer.Write(machine.Kind);
        if (machine.Lane is { } lane)
        {
            writer.Write((int)(machine.Verdict == StateMachineCondition.Differs ? Stored.SuspectLane : Stored.Lane));
            writer.Write(machine.Sessions.Count);
            foreach (var session in machine.Sessions)
                writer.Write(session.Value);
            lane.Copy.Write(writer);
        }
        else if (machine.Inline?.Save(room) is { } saved)
        {
            writer.Write((int)Stored.Inline);
            writer.Write(saved.Span);
            room -= saved.Length;
        }
        else
        {
            writer.Write((int)(machine.IsRetired ? Stored.Retired : Stored.Unused));
        }
    }

    private void ReadMachine(StateReader reader)
    {
        var machine = NewMachine(reader.ReadText(), reader.ReadText());
        _installed.Add(machine.Name, machine);
        _touched.Add(machine.Name);
        var stored = (Stored)reader.ReadInt();
        Invariant.Require(Enum.IsDefined(stored), "a snapshot has a state machine in an unknown form");
        machine.IsRetired = stored == Stored.Retired;
        if (stored == Stored.Inline)
            machine.Inline = StartInline(machine, reader.ReadBytes());
        if (stored is not (Stored.Lane or Stored.SuspectLane))
            return;
        machine.Verdict = stored == Stored.Lane ? StateMachineCondition.Running : StateMachineCondition.Differs;
        machine.Sessions.UnionWith(ReadSessions(reader));
        machine.Lane = NewLane(machine, MachineCopy.Read(reader));
    }
}
