using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Xunit;

namespace Akka.Consensus.Core.Tests.AtomicCommit;

/// <summary>What a participant says about the attempts in its queue.</summary>
public sealed class QueueWaitSpec
{
    private static readonly RoleAddress Voter = new(Role.Coordinator, "n1");

    private readonly ParticipantRole _role = new("p1", new CommitSettings(), isOneJournal: true);
    private readonly Effects _effects = new();
    private int _serial;

    [Fact]
    public void A_waiter_should_name_the_key_that_is_held_and_its_holder()
    {
        Assert.Null(Try("holder", isWrite: true, "ada"));

        Assert.Equal(new QueueWait(QueueWaitKind.Holder, new("holder"), "ada"), Try("waiter", isWrite: false, "bob", "ada"));
    }

    [Fact]
    public void A_writer_should_name_the_first_reader_and_a_later_reader_should_name_that_writer()
    {
        Assert.Null(Try("z-reader", isWrite: false, "ada"));
        Assert.Null(Try("a-reader", isWrite: false, "ada"));
        Assert.Null(Try("other", isWrite: true, "bob"));

        Assert.Equal(new QueueWait(QueueWaitKind.Holder, new("z-reader"), "ada", Others: 1), Try("writer", isWrite: true, "ada", "bob"));
        Assert.Equal(new QueueWait(QueueWaitKind.Queue, new("writer"), "ada"), Try("late", isWrite: false, "ada"));
    }

    [Fact]
    public void An_attempt_should_name_the_earlier_attempt_of_its_request()
    {
        Enqueue("first", request: 7);

        Assert.Equal(new QueueWait(QueueWaitKind.SameRequest, new("first")), _role.FindWait(Enqueue("second", request: 7)));
    }

    [Fact]
    public void An_attempt_that_must_run_alone_should_name_no_key()
    {
        Assert.Null(Try("holder", isWrite: true, "ada"));
        var alone = Enqueue("alone", request: 7);

        _role.AwaitOthers(default, alone.Transaction.Id, "the limit", _effects);

        Assert.Equal(new QueueWait(QueueWaitKind.Holder, new("holder")), _role.FindWait(alone));
    }

    private QueueWait? Try(string name, bool isWrite, params string[] keys)
    {
        var (id, branch) = (new TransactionId(name), Enqueue(name, request: (uint)_serial + 100));
        if (_role.TryAcquire(default, id, keys, isWrite, _effects))
        {
            _role.Keys.Hold(id, keys, isShared: !isWrite);
            _role.Answer(default, id, isWrite ? Vote.Yes : Vote.ReadOnly, reason: null, _effects);
        }

        return _role.FindWait(branch);
    }

    private Branch Enqueue(string name, UInt128 request)
    {
        var transaction = new Transaction(new(name), 1, CommitProtocol.TwoPhase, Voter.Node, ["p1"], [], ++_serial);
        var tag = new RequestTag(request, 0, Timestamp: _serial, IsRepeatable: true);
        _role.Receive(TimeSpan.FromMilliseconds(_serial), Voter, new Prepare(transaction, Operation.None, tag), _effects);
        return _role.Find(transaction.Id)!;
    }
}
