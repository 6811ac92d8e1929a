using System.Collections.Immutable;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Simulation.Exploration.Cores;

/// <summary>
/// The states of one role that runs a production core. Events become durable in order, each in a separate step. The role may crash at any
/// time. It then keeps any prefix of its pending events, and messages that waited for them are not sent.
/// </summary>
internal abstract class CoreStates<TCore>(int role, CoreScope scope, Packets packets) : RoleStates
{
    private readonly Effects _effects = new();

    /// <summary>The number of this role: the acceptors come first, in the order of their nodes, then the proposers.</summary>
    protected int Role => role;

    /// <summary>The model that the role belongs to.</summary>
    protected CoreScope Scope => scope;

    /// <summary>Creates a new core.</summary>
    protected abstract TCore Create();

    /// <summary>Replays a stored event into a core.</summary>
    protected abstract void Recover(TCore core, IEvent stored);

    /// <summary>Starts a core that has replayed all its events.</summary>
    protected abstract void Start(TCore core, Effects effects);

    /// <summary>Gives a core an input: a <see cref="Packet"/>, or one of <see cref="Chances"/>.</summary>
    protected abstract void Tell(TCore core, object what, Effects effects);

    /// <summary>The possible inputs of a core, other than messages and disk events.</summary>
    protected abstract IEnumerable<object> Chances(TCore core, RoleState state);

    /// <summary>Whether a message may be delivered now.</summary>
    protected virtual bool MayCome(TCore core, Packet packet) => true;

    /// <summary>The notes after a start.</summary>
    /// <param name="stored">The note of the last journal row that has one; null if none has.</param>
    /// <param name="notes">The previous notes; null before the first start.</param>
    protected abstract object NotesAfterStart(object? stored, object? notes);

    /// <summary>The possible interpretations of a core's effects, each given as the resulting notes.</summary>
    protected virtual IEnumerable<object> Readings(TCore core, RoleState state, object what, IReadOnlyList<Effect> effects) =>
        [state.Notes];

    /// <summary>The row for an event, and the resulting notes.</summary>
    protected virtual (Row Row, object Notes) Note(TCore core, object what, IEvent stored, object notes) => (new Row(stored, null), notes);

    /// <summary>The packet for a message; null if the message is lost, or its receiver is not in the model.</summary>
    protected abstract Packet? Write(TCore core, RoleAddress to, IMessage message, object notes);

    /// <summary>Why sending a packet violates P8, given the core that the journal would restore; null if it does not.</summary>
    protected abstract string? Refute(TCore restored, Packet packet);

    /// <summary>Creates the initial state.</summary>
    protected void FindFirst(params IEnumerable<IEvent> journal) => Start(new RoleState
    {
        Journal = [.. journal.Select(e => new Row(e, null))],
        Durable = "",
        Recovered = 0,
        Notes = NotesAfterStart(null, null),
        Sent = [.. new NumberSet[scope.Roles]],
    });

    protected sealed override IEnumerable<RoleStep> FindTaking(RoleState state, int packet) => Tell(state, packets[role, packet]);

    protected sealed override IEnumerable<RoleStep> FindGoing(RoleState state)
    {
        if (!state.Waiting.IsEmpty)
            yield return new RoleStep("has an event written to its disk", WriteOne(state));
        for (var kept = 0; kept <= state.Waiting.Count(w => w is Row); kept++)
        {
            var journal = state.Journal.AddRange(state.Waiting.OfType<Row>().Take(kept));
            yield return new RoleStep($"crashes, and starts again with {journal.Length} events in its journal",
                Start(state with { Journal = journal }));
        }

        foreach (var chance in Chances(Rebuild(state), state))
        {
            foreach (var step in Tell(state, chance))
                yield return step;
        }
    }

    private IEnumerable<RoleStep> Tell(RoleState state, object what)
    {
        var core = Rebuild(state);
        if (what is Packet packet && !MayCome(core, packet))
            yield break;
        var wrong = Try(() => Tell(core, what, _effects));
        var effects = _effects.Items.ToList();
        _effects.Clear();
        foreach (var notes in Readings(core, state, what, effects).ToList())
        {
            var next = state with { Told = state.Told.Add(what), Notes = notes, Wrong = wrong };
            foreach (var effect in effects)
                next = Execute(next, core, what, effect);
            yield return new RoleStep(what, Find(next, core));
        }
    }

    private RoleState Execute(RoleState state, TCore core, object what, Effect effect)
    {
        if (effect.Kind == EffectKind.Persist)
        {
            var (row, notes) = Note(core, what, effect.Event!, state.Notes);
            return state with { Waiting = state.Waiting.Add(row), Notes = notes };
        }

        if (effect.Kind is not (EffectKind.Send or EffectKind.SendWhenDurable))
            throw new InvalidOperationException($"a role cannot {effect.Kind}");
        if (Write(core, effect.To, effect.Message!, state.Notes) is not { } written)
            return state;
        var packet = packets.Find(written);
        if (effect.Kind == EffectKind.Send || state.Waiting.IsEmpty)
            return Send(state, packet);

        // A message that is sent twice is the same message, and the copy that is already waiting leaves first.
        return state.Waiting.Contains(packet) ? state : state with { Waiting = state.Waiting.Add(packet) };
    }

    private RoleState Send(RoleState state, Packet packet)
    {
        var sent = state with
        {
            Sent = state.Sent.SetItem(packet.To, state.Sent[packet.To].With(packet.Number)),
            Tells = state.Tells | packet.Tells,
            Wrong = state.Wrong ?? (scope.ChecksJournals ? Refute(Restore(state.Journal).Core, packet) : null),
        };
        if (packet.CallsChosen is not { } value)
            return sent;
        return value == scope.NoEntry
            ? sent with { Wrong = sent.Wrong ?? "P7: it calls an entry chosen that it does not have" }
            : sent with { CallsChosen = sent.CallsChosen.With(value) };
    }

    private RoleState WriteOne(RoleState state)
    {
        var journal = state.Journal.Add((Row)state.Waiting[0]);
        var written = state with { Journal = journal, Durable = TextOf(journal), Waiting = state.Waiting.RemoveAt(0) };
        while (written.Waiting is [Packet packet, ..])
            written = Send(written, packet) with { Waiting = written.Waiting.RemoveAt(0) };
        return Find(written, Rebuild(written));
    }

    private RoleState Start(RoleState state)
    {
        var started = state with
        {
            Durable = TextOf(state.Journal),
            Recovered = state.Journal.Length,
            Told = [],
            Waiting = [],
            Notes = NotesAfterStart(LastNote(state.Journal), state.Notes),
        };
        var (core, wrong) = Restore(started.Journal);
        return Find(started with { Wrong = wrong }, core);
    }

    private RoleState Find(RoleState state, TCore core) =>
        Find(state, string.Join('|', Structure.Of(core), Structure.Of(state.Notes), Structure.Of(state.Waiting), state.Durable));

    private string TextOf(ImmutableArray<Row> journal) => Structure.Of(Restore(journal).Core) + Structure.Of(LastNote(journal));

    private static object? LastNote(ImmutableArray<Row> journal) => journal.LastOrDefault(r => r.Note is not null)?.Note;

    private TCore Rebuild(RoleState state)
    {
        var core = Restore(state.Journal[..state.Recovered]).Core;
        foreach (var what in state.Told)
            Tell(core, what, _effects);
        _effects.Clear();
        return core;
    }

    /// <summary>The core restored from a journal, and any invariant violation that it detects.</summary>
    private (TCore Core, string? Wrong) Restore(ImmutableArray<Row> journal)
    {
        var core = Create();
        var wrong = Try(() =>
        {
            foreach (var row in journal)
                Recover(core, row.Event);
            Start(core, _effects);
        });
        _effects.Clear();
        return (core, wrong);
    }

    private static string? Try(Action action)
    {
        try
        {
            action();
            return null;
        }
        catch (InvariantException found)
        {
            return $"the core finds its own state impossible: {found.Message}";
        }
    }
}
