using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Consensus.Hosting;
using Akka.Persistence;

namespace Akka.Consensus.Chaos.Application;

internal sealed record Request(string Actor, double SentAt);

internal sealed record Response(string Actor, double SentAt, Guid Instance);

/// <summary>A singleton, an entity or a daemon. It records its start, its stop, and each message that it begins.</summary>
internal sealed class Recording : ReceiveActor
{
    private readonly Guid _instance = Guid.NewGuid();

    public Recording(string name, Layout layout)
    {
        new Started(name, _instance, layout.HasLeases ? Context.GetFencingToken().Value : 0).Write();
        Receive<Request>(request =>
        {
            new Began(_instance).Write();
            Sender.Tell(new Response(name, request.SentAt, _instance));
        });
        ReceiveAsync<TimeSpan>(async work =>
        {
            new Began(_instance).Write();
            Self.Tell(work);
            await Task.Delay(work);
        });
        for (var i = 0; ActorNames.IsBusy(name) && i < layout.Backlog; i++)
            Self.Tell(TimeSpan.FromMilliseconds(50));
    }

    protected override void PostStop() => new Stopped(_instance).Write();
}

/// <summary>Like <see cref="Recording"/>, but responds only when the request is in the journal.</summary>
internal sealed class PersistentRecording : ReceivePersistentActor
{
    private readonly Guid _instance = Guid.NewGuid();

    public PersistentRecording(string name, Layout layout)
    {
        PersistenceId = name;
        new Started(name, _instance, layout.HasLeases ? Context.GetFencingToken().Value : 0).Write();
        Command<Request>(request =>
        {
            new Began(_instance).Write();
            Persist(request, _ => Sender.Tell(new Response(name, request.SentAt, _instance)));
        });
    }

    public override string PersistenceId { get; }

    protected override void PostStop() => new Stopped(_instance).Write();
}

/// <summary>Runs on every member.</summary>
internal sealed class Routee : ReceiveActor
{
    public Routee(int member)
    {
        Receive<Request>(request => Sender.Tell(new Response($"routee:{member}", request.SentAt, Guid.Empty)));
        Receive<byte[]>(_ => new BulkReceived().Write());
    }
}

/// <summary>Works under an ordinary lock, and is judged like a singleton.</summary>
internal sealed class RecordingWorker : ILockedWorker
{
    public const string Name = "worker";

    public async Task RunAsync(LockHandle held, CancellationToken cancellationToken)
    {
        var instance = Guid.NewGuid();
        new Started(Name, instance, held.Token.Value).Write();
        while (!cancellationToken.IsCancellationRequested)
        {
            new Began(instance).Write();
            await Task.Delay(100, CancellationToken.None);
        }

        new Stopped(instance).Write();
    }
}

internal sealed class ShardPerEntity : IMessageExtractor
{
    public string? EntityId(object message) => (message as Request)?.Actor;

    public object EntityMessage(object message) => message;

    public string? ShardId(object message) => EntityId(message);

    public string ShardId(string entityId, object? messageHint = null) => entityId;
}
