using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Members;
using Xunit;

namespace Akka.Consensus.Core.Tests.AtomicCommit;

/// <summary>The caller of a committed attempt is answered when the participants have applied it, so that its next read sees it.</summary>
public sealed class AttemptAnswerSpec
{
    private static readonly CommitSettings Settings = new();
    private static readonly NodeId Node = new("n1");
    private static readonly ClientId Caller = new("c");
    private static readonly TimeSpan JustInTime = Settings.MaxAnswerDelay - TimeSpan.FromTicks(1);

    private readonly CoordinatorRole _role = new(Node, [Node], Settings, new CoordinatorState(Node, Settings), seed: 1);
    private readonly Effects _effects = new();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_answer_should_wait_for_the_last_acknowledgement_or_the_longest_delay(bool isAcknowledged)
    {
        var acknowledged = new Acknowledged(Commit(), Decision.Commit);
        _role.Receive(TimeSpan.Zero, At("p1"), acknowledged, _effects);
        _role.Tick(JustInTime, _effects);
        Assert.Empty(Sent<Outcome>());

        if (isAcknowledged)
            _role.Receive(JustInTime, At("p2"), acknowledged, _effects);
        else
            _role.Tick(Settings.MaxAnswerDelay, _effects);

        Assert.Equal(Decision.Commit, Assert.Single(Sent<Outcome>()).Decision);
    }

    private static RoleAddress At(string participant) => new(Role.Participant, participant);

    private IEnumerable<T> Sent<T>() => _effects.Items.Select(effect => effect.Message).OfType<T>();

    private Transaction Commit()
    {
        _role.Receive(TimeSpan.Zero, RoleAddress.Acceptor(Node), new VotingStatus(IsAdmitted: true), _effects);
        _role.Receive(TimeSpan.Zero, RoleAddress.Client(Caller), new TakeSerial(Caller, 1), _effects);
        var attempt = new Transaction(new("t"), 1, CommitProtocol.TwoPhase, Node, ["p1", "p2"], [], Sent<SerialTaken>().Single().Serial);
        var run = new Run(Caller, 2, attempt, [Operation.None, Operation.None], Settings.Patience)
        {
            Request = new(1, 0, 0, IsRepeatable: false),
            MaxSilence = Settings.Patience,
        };
        _role.Receive(TimeSpan.Zero, RoleAddress.Client(Caller), run, _effects);
        foreach (var participant in attempt.Participants)
            _role.Receive(TimeSpan.Zero, At(participant), new Voted(attempt, Vote.Yes, Reason: null), _effects);
        return attempt;
    }
}
