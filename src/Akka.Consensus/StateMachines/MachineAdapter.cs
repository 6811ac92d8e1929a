using System.Globalization;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;

namespace Akka.Consensus;

/// <summary>Lets a replica run an <see cref="IReplicatedStateMachine"/>, with the optional interfaces that it has.</summary>
internal sealed class MachineAdapter(IReplicatedStateMachine machine, CrashMark? mark) : IApplicationStateMachine
{
    private readonly SubstituteLocale _substitute = new();
    private string _locale = "";

    public LogIndex? CompletedAtMost => mark?.CompletedAtMost is { } index ? new LogIndex(index) : null;

    public bool UsesSubstituteLocale => _substitute.IsUsed;

    public T Within<T>(CallContext context, Func<T> call)
    {
        _locale = context.Terms.Locale;
        using var locale = MachineLocale.Enter(_locale, _substitute);
        (machine as IVersionedStateMachine)?.VersionInEffect = context.Terms.Version;
        (machine as ISessionStateMachine)?.Context = context;
        try
        {
            return context.Index == LogIndex.Zero ? call() : Marked(context.Index.Value, call, context.EnrolledAt);
        }
        catch (Exception thrown) when (thrown.GetBaseException() is CultureNotFoundException or TimeZoneNotFoundException)
        {
            // The state machine has asked for one by its name, and would have got it on another host.
            _substitute.NoteUse();
            throw;
        }
    }

    public byte[]? FindNext(ReadOnlyMemory<byte> query, ReadOnlyMemory<byte> answer) =>
        (machine as IWatchableStateMachine)?.FindNext(query, answer);

    public ReadOnlyMemory<byte> Apply(ReadOnlyMemory<byte> command) => machine.Apply(command);

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) =>
        mark is null ? machine.Query(query) : Marked(CrashMark.Of(query.Span), () => machine.Query(query));

    public ReadOnlyMemory<byte> Save() => machine.Save();

    public void Restore(ReadOnlyMemory<byte> saved) => machine.Restore(saved);

    public void SessionEnded(SessionId session) => (machine as ISessionStateMachine)?.SessionEnded(session.Value);

    public Func<SavedState> Freeze()
    {
        var (save, locale) = (Capture(), _locale);
        return () =>
        {
            using var scope = MachineLocale.Enter(locale, _substitute);
            var saved = save();
            var digest = (machine as IDigestibleStateMachine)?.Digest(saved.Bytes.Join()) ?? saved.Digest;
            return saved with { Digest = digest, UsesSubstituteLocale = _substitute.IsUsed };
        };
    }

    private T Marked<T>(long number, Func<T> call, LogIndex? enrolledAt = null)
    {
        mark?.Begin(number, enrolledAt?.Value);
        var isCompleted = true;
        try
        {
            return call();
        }
        catch (Exception thrown) when (ProcessFailure.Is(thrown))
        {
            isCompleted = false;
            throw;
        }
        finally
        {
            mark?.End(number, isCompleted);
        }
    }

    private Func<SavedState> Capture()
    {
        if (machine is not IFreezableStateMachine && machine is ISelfFreezing typed)
            return typed.Freeze();

        // Copied, because the state machine may use its buffer again.
        var save = machine is IFreezableStateMachine freezable ? Copying(freezable.Freeze()) : Returning(machine.Save().ToArray());
        return () => save() is var bytes && machine is IDigestibleStateMachine
            ? new SavedState(bytes, Digest: 0)
            : new SavedState(bytes, SavedState.DigestInAnyOrder(bytes.Span));

        static Func<ReadOnlyMemory<byte>> Returning(byte[] saved) => () => saved;

        static Func<ReadOnlyMemory<byte>> Copying(Func<ReadOnlyMemory<byte>> frozen) => () => frozen().ToArray();
    }
}
