using Akka.Consensus.Core;
using Akka.Consensus.Core.Authorization;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Driver;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>One role of one node. Connects its <see cref="RoleDriver"/> to the simulated storage, network and timers.</summary>
internal sealed class RoleHost : IRecipient, IRoleHost
{
    // How long a job waits for a thread: mostly, and at times.
    private const long ShortJobDelay = 200;
    private const long LongJobDelay = 30 * Schedule.Millisecond;

    private readonly Queue<IOutcome> _untold = new();
    private readonly Func<IRole> _create;
    private readonly Action<IOutcome> _tell;

    // The messages that wait while the role is in a slow call; null while it is not.
    private Queue<Action>? _mailbox;
    private RoleDriver? _driver;
    private Backlog? _backlog;
    private TimeSpan _tickedAt = TimeSpan.MinValue / 2;

    internal RoleHost(Group group, Node node, RoleAddress address, Func<IRole> create, Action<IOutcome> tell)
    {
        Group = group;
        Node = node;
        Address = address;
        Name = $"{group.Name} {address.Name} {address.Role.ToString().ToLowerInvariant()}".TrimStart();
        _create = create;
        _tell = tell;
        Storage = Disk = new Disk(this);
        Snapshots = new SnapshotStore(this);
        Supervisor = new Supervisor(this);
    }

    /// <summary>The group in which it resolves addresses.</summary>
    public Group Group { get; }

    public Node Node { get; }

    public RoleAddress Address { get; }

    /// <summary>The display name.</summary>
    public string Name { get; }

    public Disk Disk { get; }

    /// <summary>Whether it ever writes anything.</summary>
    public bool HasJournal { get; init; } = true;

    public SnapshotStore Snapshots { get; }

    /// <summary>By default the <see cref="Disk"/>. Replace it only before the first start.</summary>
    public IRoleStorage Storage { get; set; }

    public Supervisor Supervisor { get; }

    /// <summary>Null while it is down.</summary>
    public IRole? Core { get; private set; }

    /// <summary>
    /// Incremented whenever the role stops. Local messages to an earlier incarnation are lost, and its answers are no longer awaited.
    /// </summary>
    public int Incarnation { get; private set; }

    /// <summary>
    /// While the role handles a message: the length of the chain of messages that each directly caused the next, without a timer or a
    /// write. Otherwise 0.
    /// </summary>
    public int Hops { get; private set; }

    public Process Process => Node;

    public int ProcessIncarnation => Node.Incarnation;

    public void Start()
    {
        Core = _create();
        _backlog = new Backlog(Address.Node, Group.MaxBacklog, () => _mailbox?.Count ?? 0);
        var driver = _driver = Node.World.Shell.NewDriver(this, Core, _backlog, Storage.NewSweeper());
        Storage.Replay(driver);
        Group.Recovered(this);
        driver.Start(Node.Now);
        Execute(driver);
    }

    /// <returns>How many events were lost.</returns>
    public int Crash()
    {
        if (Core is null)
            return 0;
        Group.Dying(this);
        _driver?.Effects.Clear();
        (Core, _driver, _mailbox) = (null, null, null);
        Incarnation++;
        return Storage.Crash();
    }

    /// <summary>Deletes its journal and its snapshot. Only between a crash and the next start.</summary>
    public void Wipe()
    {
        Disk.Wipe();
        Snapshots.Wipe();
    }

    public void Take(Envelope envelope)
    {
        if (Core is null)
            return;
        if (!Node.World.Shell.TrustsClaimedSender && !SenderCheck.Passes(envelope.Sender, envelope.Origin, envelope.Message))
        {
            Node.World.Probes.Hit(Probe.FalseSenderWasRefused);
            return;
        }

        if (envelope is { Stamp: { } stamp, Message: not ClientMessage } && Node.World.Shell.ChecksStamps
            && Node.Stamp?.FindRefusal(stamp, envelope.Sender) is not null)
            return;
        if (Node.KnownGroup?.Meet(envelope.Stamp, envelope.Message) is Kinship.Outdated or Kinship.Foreign)
            return;
        if (_backlog!.ShouldDrop(envelope.Sender, envelope.Message, isRecovering: false))
            return;
        if (envelope.Message is ClientMessage { IsProven: true } known)
            Node.KnownClients.Add(known.Client.Value);
        if (envelope.IsForAFormerIncarnation)
            Node.World.Probes.Hit(Probe.MessageOutlivedTheProcessItWasFor);
        Receive(envelope.Sender, envelope.Message, envelope.Hops);
    }

    public void Receive(RoleAddress from, IMessage message, int hops = 0)
    {
        if (_driver is not { } driver)
            return;
        if (_mailbox is not null)
        {
            Postpone(_mailbox, from, message, hops);
            return;
        }

        Group.Received(this, from, message);
        if (message is SnapshotSaved saved)
            driver.Saved(Node.Now, saved.IsDurable);
        else
            driver.Receive(Node.Now, from, message);
        Hops = hops + 1;
        Execute(driver);
    }

    public void Tick()
    {
        // As in the shell, a role gets no more ticks than its pace requires.
        if (_driver is not { Pace: not Pace.Idle and var pace } driver || _mailbox is not null
            || (pace == Pace.Slow && Node.Now - _tickedAt < Group.SlowTickInterval))
            return;
        _tickedAt = Node.Now;
        driver.Tick(Node.Now);
        Execute(driver);
    }

    /// <summary>Calls the core for an application on the same node. Does nothing while the role is down or paused.</summary>
    /// <returns>Whether it was called.</returns>
    public bool Call<TCore>(Action<TCore, TimeSpan, Effects> call)
        where TCore : class, IRole
    {
        if (_driver is not { } driver || Node.IsPaused)
            return false;
        call((TCore)Core!, Node.Now, driver.Effects);
        Execute(driver);
        return true;
    }

    /// <inheritdoc cref="RoleDriver.Written"/>
    public void Written(long number, IEvent change) => _driver!.Written(number, change);

    void IRoleHost.Append(IEvent change) => Storage.Append(change);

    void IRoleHost.Save(Snapshot snapshot) => Storage.Save(snapshot);

    void IRoleHost.ScheduleDeletion(Action delete) => Storage.ScheduleDeletion(delete);

    void IRoleHost.Send(RoleAddress to, IMessage message) => Group.Send(this, to, message);

    /// <summary>The outcomes of a step are reported after all its other effects, because applications may call the core at once.</summary>
    void IRoleHost.Tell(IOutcome outcome)
    {
        if (_driver!.Effects.Items.Count > 0)
            _untold.Enqueue(outcome);
        else
            Tell(outcome);
    }

    void IRoleHost.Run(Job job)
    {
        var random = Node.World.Random;
        Later(random.Between(1, random.Percent(3) ? LongJobDelay : ShortJobDelay), () =>
        {
            var result = job.Run();
            Later(Node.TakeSpent(), () => Receive(Address, result));
        });
    }

    void IRoleHost.Remind(Reminder reminder)
    {
        if (Node.World.Shell.Reminds)
            Later((long)reminder.Delay.TotalMicroseconds, () => Receive(Address, reminder.Message));
    }

    internal void Tell(IOutcome outcome)
    {
        Group.OnOutcome(this, outcome);
        _tell(outcome);
    }

    private void Execute(RoleDriver driver)
    {
        for (var i = 0; i < driver.Effects.Items.Count; i++)
        {
            var effect = driver.Effects.Items[i];
            if (effect.Kind == EffectKind.Save)
                Group.Saving(this, effect.Snapshot!);
        }

        driver.Execute();
        Hops = 0;
        if (Node.TakeSpent() is > 0 and var spent)
            Block(spent);
        if (Core is not null)
            Group.Stepped(this);
        while (_untold.TryDequeue(out var outcome))
            Tell(outcome);
    }

    private void Postpone(Queue<Action> mailbox, RoleAddress from, IMessage message, int hops) =>
        mailbox.Enqueue(() => Receive(from, message, hops));

    private void Block(long time)
    {
        var mailbox = _mailbox = new Queue<Action>();
        Later(time, () =>
        {
            _mailbox = null;
            while (mailbox.TryDequeue(out var receive))
                receive();
        });
    }

    /// <summary>Does something in this incarnation, unless that ends first.</summary>
    private void Later(long delay, Action action)
    {
        var incarnation = Incarnation;
        if (delay >= Node.Forever)
            return;
        Node.World.Schedule.After(delay, () => Node.Run(() =>
        {
            if (incarnation == Incarnation)
                action();
        }));
    }
}
