namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// Carries messages between processes. Without faults, delivery is at most once and in order between two endpoints, as in Akka.Remote. With
/// faults, messages are lost, duplicated, delayed, held back and reordered.
/// </summary>
internal sealed class Network(World world, Prng random)
{
    private const long LongestStraggling = 3 * Schedule.Second;

    private readonly FaultPlan _plan = world.Plan;
    private readonly Schedule _schedule = world.Schedule;
    private readonly Conditions _conditions = world.Conditions;
    private readonly Links _lastArrival = new();
    private readonly long[] _mailboxes = new long[world.FirstClient];

    /// <summary>
    /// Gives single messages a delay, during which later ones pass them. <see cref="Node.Forever"/> loses the message, and null leaves it
    /// to the plan.
    /// </summary>
    public Func<Envelope, long?>? Interference { get; set; }

    public void Transmit(Envelope envelope)
    {
        if (!LetsThrough(envelope))
            return;
        if (Interference?.Invoke(envelope) is { } imposed)
        {
            world.Faults.Note(imposed < Node.Forever ? Fault.Straggling : Fault.Loss, envelope);
            if (imposed < Node.Forever)
                _schedule.At(_schedule.Now + imposed, envelope);
            return;
        }

        if (_conditions.IsSound(envelope.From, envelope.To))
        {
            var delay = random.Between(_plan.DelayMin, 2 * _plan.DelayMin);
            _schedule.At(Ordered(envelope, _schedule.Now + delay), envelope);
            return;
        }

        if (IsHitBy(Fault.Loss, envelope))
            return;
        TransmitOnce(envelope);
        if (IsHitBy(Fault.Doubling, envelope))
            TransmitOnce(envelope);
    }

    /// <summary>
    /// Whether the link is up. Checked when a message leaves and again when it arrives, so messages in flight on a cut link are lost.
    /// </summary>
    public bool LetsThrough(Envelope envelope)
    {
        if (!_conditions.IsBlocked(envelope.From, envelope.To))
            return true;
        world.Faults.Note(Fault.CutMessage, envelope);
        return false;
    }

    /// <summary>Opens new connections. Messages in flight on the old ones, possibly for seconds, no longer delay new messages.</summary>
    public void Reconnect() => _lastArrival.Clear();

    /// <summary>Delivers a message within a process, without loss or reordering.</summary>
    public void TransmitLocally(LocalEnvelope envelope)
    {
        var node = envelope.Node.Number;
        var longest = _conditions.IsHealthy(node) ? FaultPlan.ShortMailboxDelay : _plan.LocalDelayMax;
        ref var last = ref _mailboxes[node];
        last = Math.Max(_schedule.Now + random.Between(2, longest), last + 1);
        _schedule.At(last, envelope);
    }

    private void TransmitOnce(Envelope envelope)
    {
        var due = _schedule.Now + Delay(envelope);
        var clear = _conditions.CloggedUntil(envelope.From, envelope.To);
        if (clear > due)
        {
            world.Faults.Note(Fault.Clogging, envelope);
            due = clear;
        }

        if (random.Chance(_plan.Rates[Fault.Overtaking]) && due < _lastArrival[envelope.From, envelope.To])
            world.Faults.Note(Fault.Overtaking, envelope);
        else
            due = Ordered(envelope, due);
        _schedule.At(due, envelope);
    }

    private long Delay(Envelope envelope)
    {
        return IsHitBy(Fault.Straggling, envelope)
            ? random.Between(_plan.DelayMax, LongestStraggling)
            : random.Between(_plan.DelayMin, _plan.DelayMax);
    }

    private bool IsHitBy(Fault fault, Envelope envelope)
    {
        if (!random.Chance(_plan.Rates[fault]))
            return false;
        world.Faults.Note(fault, envelope);
        return true;
    }

    private long Ordered(Envelope envelope, long due)
    {
        ref var last = ref _lastArrival[envelope.From, envelope.To];
        return last = Math.Max(due, last + 1);
    }
}
