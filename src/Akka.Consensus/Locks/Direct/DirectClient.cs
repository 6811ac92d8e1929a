using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Remoting;
using Akka.Consensus.Serialization;
using Akka.Consensus.Tls;
using Akka.Event;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Locks.Direct;

/// <summary>
/// A client outside the cluster, in a process without an ActorSystem. An ActorSystem takes far longer to start than a short command
/// takes to run. This runs the same shell and the same search for voters as the actors do, on one thread, with an
/// <see cref="Association"/> for each node. Thread-safe.
/// </summary>
internal sealed class DirectClient : ILockClientHost, IDisposable
{
    // The nodes see the same actors as with an ActorSystem.
    private const string RequestsPath = "/system/consensus-requests";
    private const string ShellPath = "/system/consensus-client";
    private const string SearchPath = "/system/consensus-contact";

    // Beyond this many waiting messages, answers are dropped. The calls have limits of their own.
    private const int MaxWaiting = 4096;

    private readonly Queue<object> _mailbox = new();
    private readonly Connections _connections;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly LockClientSettings _settings;
    private readonly KnownNodes _nodes;
    private readonly VoterSearch _search;
    private readonly Action? _endSearch;
    private volatile RequestClientShell? _requestShell;
    private TimeSpan _tickAt;
    private TimeSpan _searchAt;
    private bool _isStopping;

    /// <summary>Starts the client. Only the first request shows whether the cluster can be reached.</summary>
    /// <param name="contacts">The nodes through which to reach the cluster.</param>
    /// <param name="settings">The settings.</param>
    /// <param name="tls">Null for no encryption.</param>
    /// <param name="complain">Reports a node of another group.</param>
    /// <param name="database">Has further contacts; null for none.</param>
    public DirectClient(IEnumerable<NodeAddress> contacts, LockClientSettings settings, TlsHandshake? tls, Action<string> complain,
        ClientDatabase? database = null)
    {
        (_settings, _connections) = (settings, new Connections(tls, Post));
        _nodes = new KnownNodes(contacts, settings.Core.RetryInterval, settings.Group, complain);
        _search = new VoterSearch(_nodes, (node, question) => Send(node, question, SearchPath));
        _endSearch = database?.Follow(_nodes);
        Session = new SessionClient(settings, Log, _ended.Task, shell =>
        {
            TcpConnection.Start("akka.consensus.client", () => Run(shell));
            return Post;
        })
        {
            Epoch = () => _nodes.Epoch,
            RestoredAt = () => _nodes.Stamp?.RestoredAt ?? 0,
        };
    }

    /// <summary>Takes the calls.</summary>
    public SessionClient Session { get; }

    /// <summary>Why the client has stopped by itself; null if it has not. Its locks are lost then, and its calls fail.</summary>
    public Exception? Failure { get; private set; }

    public ILoggingAdapter Log => NoLogger.Instance;

    public NodeId? LocalLearner => null;

    /// <inheritdoc cref="KnownNodes.All"/>
    public IReadOnlyList<NodeAddress> Nodes => _nodes.All;

    /// <summary>Prepares this client for the requests of an operator, which most commands do not need. Call it only once.</summary>
    public RequestSender StartRequests() => new(_settings.Core, _settings.Runtime, _ended.Task, limit =>
    {
        _requestShell = new RequestClientShell(_settings.Core, _settings.Runtime, limit, Log,
            (target, packet) => Send(_nodes.Choose(target.Node), packet, RequestsPath));
        return Post;
    });

    /// <inheritdoc cref="Connections.FindProblem"/>
    public string? FindProblem(NodeAddress node) => _connections.FindProblem(node);

    public void Post(object message)
    {
        lock (_mailbox)
        {
            if (_isStopping || (message is Received && _mailbox.Count >= MaxWaiting))
                return;
            _mailbox.Enqueue(message);
            Monitor.Pulse(_mailbox);
        }
    }

    void ILockClientHost.Send(RoleAddress target, Packet packet) => Send(_nodes.Choose(target.Node), packet, ShellPath);

    /// <summary>Disconnects. All locks are lost, and all calls fail. To release the locks, close the session first.</summary>
    public void Dispose()
    {
        lock (_mailbox)
        {
            _isStopping = true;
            Monitor.Pulse(_mailbox);
        }

        _ended.Task.Wait();
    }

    private void Run(ShellFactory create)
    {
        LockClientShell? shell = null;
        try
        {
            shell = create(this);
            while (Take() is { } message)
                Handle(shell, message);
        }
        catch (Exception failure)
        {
            Failure = failure;
        }

        shell?.Stop(isRestarting: false);
        _endSearch?.Invoke();
        _connections.Close();
        _ended.SetResult();
    }

    /// <returns>The next message, or a <see cref="Tick"/> if one is due; null when the client stops.</returns>
    private object? Take()
    {
        lock (_mailbox)
        {
            while (!_isStopping)
            {
                var left = _tickAt - Clock.Now;
                if (left <= TimeSpan.Zero)
                    return Tick.Instance;
                if (_mailbox.TryDequeue(out var message))
                    return message;
                Monitor.Wait(_mailbox, (int)Math.Ceiling(left.TotalMilliseconds));
            }

            return null;
        }
    }

    private void Handle(LockClientShell shell, object message)
    {
        switch (message)
        {
            case Tick:
                TickConnections();
                shell.Receive(message);
                _requestShell?.Receive(message);
                _tickAt = Clock.Now + _settings.TickInterval;
                break;
            case Received answer when answer.Recipient.EndsWith(SearchPath, StringComparison.Ordinal):
                _search.Receive(answer.Packet, answer.From);
                break;
            case Received answer when answer.Recipient.EndsWith(RequestsPath, StringComparison.Ordinal):
                if (_requestShell is { } requests && _nodes.IsAuthentic(answer.Packet, answer.From, requests.Address))
                    requests.Receive(answer.Packet);
                break;
            case RequestCall or CancelRequest:
                _requestShell!.Receive(message);
                break;
            case Received answer:
                if (_nodes.IsAuthentic(answer.Packet, answer.From, shell.Address))
                    shell.Receive(answer.Packet);
                break;
            case AssociationEnded ended:
                if (_nodes.Disconnected(ended.Node) is { } voter)
                    shell.Receive(new VoterDisconnected(voter));
                break;
            default:
                shell.Receive(message);
                break;
        }
    }

    private void TickConnections()
    {
        var now = Clock.Now;
        _connections.Tick(_nodes.All);
        if (now < _searchAt)
            return;
        _searchAt = now + VoterSearch.TickInterval;
        _search.Tick();
    }

    private void Send(NodeAddress? node, Packet packet, string sender)
    {
        if (node is null)
            return;
        foreach (var gateway in _nodes.MaySend(packet, node) ? _nodes.Gateways : [])
            _connections.Send(node, packet, sender, gateway);
    }
}
