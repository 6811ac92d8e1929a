using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Event;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>Records the role failures in an ActorSystem, with or without a restart. On a healthy disk there should be none.</summary>
internal sealed class RestartWatch
{
    /// <summary>A setting under <c>akka.consensus</c> that keeps writes from timing out on a busy machine.</summary>
    public const string Patient = "journal.circuit-breaker.call-timeout = 5m";

    private readonly ConcurrentQueue<string> _failures = new();

    public RestartWatch(ActorSystem system) =>
        system.EventStream.Subscribe(((ExtendedActorSystem)system).SystemActorOf(Props.Create(() => new Listener(_failures)),
            "restart-watch"), typeof(Error));

    /// <summary>Whether the test injects faults that make roles fail.</summary>
    public bool AreExpected { get; set; }

    /// <summary>Waits for the first error of a role, which is expected.</summary>
    public async Task<string> ExpectAsync()
    {
        AreExpected = true;
        await UntilAsync(() => !_failures.IsEmpty);
        return _failures.First();
    }

    /// <summary>Fails if a role has failed.</summary>
    public void AssertNone()
    {
        if (!AreExpected)
            Assert.True(_failures.IsEmpty, string.Join("\n", _failures));
    }

    private sealed class Listener : ReceiveActor
    {
        public Listener(ConcurrentQueue<string> failures)
        {
            Receive<Error>(e =>
            {
                if (e.LogClass == typeof(RoleActor) || e.LogClass == typeof(Group))
                    failures.Enqueue($"{e}");
            });
        }
    }
}
