using Akka.Actor;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Serialization;
using Xunit;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Tests.Locks;

/// <summary>An owner has lost a lock by the clock, but the client core, which checks periodically, has not noticed yet.</summary>
public sealed class LostOwnerSpec : IDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("client");

    [Fact(DisplayName = "A lock that is granted to an owner that has lost another lock should be released, not returned")]
    public async Task What_an_owner_is_granted_after_a_loss_should_be_given_back()
    {
        var settings = ConsensusSettings.Create(Configuration.ConfigurationFactory.ParseString(
            "akka.consensus.client { tick-interval = 1h, session-ttl = 1h }").WithFallback(Consensus.DefaultConfig()));
        var (group, owner) = (new Group(), new LockOwner());
        var actions = new HandleActions((_, _) => Task.CompletedTask, (_, _, _) => throw new NotSupportedException(),
            (_, _, _) => throw new NotSupportedException(), Patience);
        var calls = new PendingCalls(new CallLimit(9), new CallLimit(9));
        ShellFactory shell = host => new LockClientShell(host, settings.ForLocks, actions, calls, new CurrentSession(), new(default));
        var client = _system.ActorOf(Props.Create(() => new LockClientActor(shell, group, settings.ClientTick)));
        var (first, second) = (Ask(1, TimeSpan.FromMilliseconds(1)), Ask(2, null));
        var held = (await first.Result.Task.WaitAsync(Patience)).Handle!;
        await foreach (var _ in UntilLostAsync(held))
            await Task.Delay(1);

        client.Tell(Group.Answer(new SessionAnswer(Group.Session, 2, new Granted(new FencingToken(8)))));

        Assert.Equal(AcquireFailure.OwnerLost, (await second.Result.Task.WaitAsync(Patience)).Failure?.Reason);
        Assert.Equal(new Release("x2", 2, new FencingToken(8)), await group.Released.Task.WaitAsync(Patience));

        AcquireCall Ask(long operation, TimeSpan? maxHold)
        {
            var call = new AcquireCall(operation, new Acquire($"x{operation}", Waits: true) { OwnerId = owner.Id },
                new AcquireTerms { MaxHold = maxHold }, owner, Queued: null, new(TaskCreationOptions.RunContinuationsAsynchronously));
            client.Tell(call);
            return call;
        }
    }

    public void Dispose() => _system.Dispose();

    private static async IAsyncEnumerable<LockState> UntilLostAsync(LockHandle handle)
    {
        await Task.CompletedTask;
        while (handle.State != LockState.Lost)
            yield return handle.State;
    }

    /// <summary>Opens a session, grants the first lock, and leaves later acquires waiting.</summary>
    private sealed class Group : IClientTransport
    {
        public static readonly SessionId Session = new(5);

        private static readonly RoleAddress Leader = RoleAddress.Learner(new NodeId("n"));

        public TaskCompletionSource<Release> Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool IsAuthentic(Packet packet, IActorRef sender, RoleAddress self) => true;

        public static Packet Answer(params SessionAnswer[] answers) => new(Leader, new SessionAnswers(answers));

        public void Send(RoleAddress target, Packet packet, IActorRef sender)
        {
            foreach (var command in (packet.Message as ClientCommands)?.Commands ?? [])
            {
                if (command is OpenSession open)
                    sender.Tell(new Packet(Leader, new SessionOpened(Session, open.Nonce)));
                else if (command is SessionRequest { Body: Acquire, Sequence: 1 })
                    sender.Tell(Answer(new SessionAnswer(Session, 1, new Granted(new FencingToken(7)))));
                else if (command is SessionRequest { Body: Release { Sequence: 2 } release })
                    Released.TrySetResult(release);
            }
        }
    }
}
