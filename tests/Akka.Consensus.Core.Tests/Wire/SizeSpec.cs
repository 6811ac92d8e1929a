using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Serialization;
using Akka.Consensus.Simulation.Wire;
using Google.Protobuf;
using Xunit;
using Accept = Akka.Consensus.Core.MultiPaxos.Accept;
using Chosen = Akka.Consensus.Core.MultiPaxos.Chosen;
using Decide = Akka.Consensus.Core.SinglePaxos.Decide;
using GetVotes = Akka.Consensus.Core.SinglePaxos.GetVotes;
using Proto = Akka.Consensus.Serialization.Proto;
using Vote = Akka.Consensus.Core.AtomicCommit.Vote;

namespace Akka.Consensus.Core.Tests.Wire;

/// <summary>
/// No message is larger than an Akka.Remote frame. The sizes used to fill messages are true upper bounds, even for extreme values.
/// </summary>
[Trait("Tier", "gate")]
public sealed class SizeSpec
{
    private const int Frame = 128_000;

    // Akka's envelope around a message: the sender and recipient paths, and the manifest.
    private const int Envelope = 1024;

    private static readonly RoleAddress From = RoleAddress.Proposer(new NodeId(new string('語', NodeId.MaxLength)));

    private static readonly Lazy<List<Command>> Commands =
        new(() => [.. Read<Chosen>(Proto.Packet.BodyOneofCase.Chosen, p => p.Chosen.Entries.Count == 1).Select(c => c.Entries[0])]);

    [Fact(DisplayName = "No command should serialize to more bytes than its Size, whatever its values")]
    public void No_command_should_take_more_than_its_size()
    {
        var commands = Commands.Value;
        Assert.All(commands, c => Assert.True(LengthOf(c) <= c.Size, $"{c} takes {LengthOf(c)} bytes and says {c.Size}"));
        Assert.True(commands.Count > 100);
    }

    [Fact(DisplayName = "No answer should serialize to more bytes than its Size, whatever its values")]
    public void No_answer_should_take_more_than_its_size()
    {
        var answers = Read<SessionAnswers>(Proto.Packet.BodyOneofCase.SessionAnswers, p => p.SessionAnswers.Items.Count == 1);
        Assert.All(answers, a => Assert.True(Length(a) <= a.Items[0].Size + WireSize.Nesting + LengthOf(From),
            $"{a.Items[0]} takes {Length(a)} bytes"));
        Assert.True(answers.Count > 50);
    }

    [Fact(DisplayName = "A batch of the largest commands of each kind should fit into a frame")]
    public void A_batch_of_the_largest_commands_should_fit_into_a_frame()
    {
        var settings = new GroupSettings();
        foreach (var command in Commands.Value)
        {
            var pending = new PendingCommands(settings);
            while (pending.TryAdd(command) && !pending.IsBatchFull)
            {
                // until a batch is full
            }

            var log = new ChainedLog(LogIndex.Zero, Fingerprint.Empty);
            pending.MoveBatch(log);
            var batch = log.Slice(LogIndex.Zero, log.Last, settings);
            var ballot = new Ballot(1L << 60, From.Node);
            Assert.InRange(Length(new Accept(ballot, new LogIndex(1L << 60), new Fingerprint(ulong.MaxValue), batch, new LogIndex(1L << 60),
                new LogIndex(1L << 60), new LogIndex(1L << 60), 1L << 60)), 1, Frame - Envelope);
        }
    }

    [Fact(DisplayName = "431 commands with the longest client names (174 kB) should be split into several batches")]
    public void Commands_of_clients_with_long_names_should_make_more_than_one_batch()
    {
        var settings = new GroupSettings();
        var pending = new PendingCommands(settings);
        for (var i = 0; i < 431; i++)
            Assert.True(pending.TryAdd(new OpenSession(new ClientId(new string('語', ClientId.MaxLength)), i, TimeSpan.FromSeconds(10))));
        var log = new ChainedLog(LogIndex.Zero, Fingerprint.Empty);

        pending.MoveBatch(log);

        Assert.InRange(Length(new Chosen(LogIndex.Zero, Fingerprint.Empty, log.Slice(LogIndex.Zero, log.Last, settings))), 1,
            Frame - Envelope);
        Assert.True(pending.Count > 0);
    }

    [Fact(DisplayName = "1,000 answers of maximum length should be split into messages that fit into a frame")]
    public void Long_answers_should_come_in_pieces()
    {
        var longest = new Core.Locks.Deadlock(new string('語', Core.Locks.LockRequest.MaxTextLength));
        var answers = Enumerable.Range(1, 1000).Select(i => new SessionAnswer(new SessionId(1), i, longest)).ToList();

        var pieces = Pieces.Of(answers, a => a.Size, maxItems: 256).ToList();

        Assert.All(pieces, p => Assert.InRange(Length(new SessionAnswers(p)), 1, Frame - Envelope));
        Assert.Equal(answers, pieces.SelectMany(p => p));
    }

    public static TheoryData<string, object> LargestOfTransactions()
    {
        var transaction = LargestTransaction();
        var instances = transaction.Participants.Select(p => VoteValue.InstanceOf(transaction, p)).ToList();
        var noes = instances.Select(i => new Proposal(i, VoteValue.Of(Vote.No, Wide(10_000)))).ToList();
        var ballot = new Ballot(1L << 60, From.Node);
        var attempt = new Attempt(ballot, Quorum.Majority([From.Node]));
        noes.ForEach(n => attempt.Add(n.Instance, n.Value));
        var prepares = attempt.Messages().Cast<Core.SinglePaxos.Prepare>().ToList();
        attempt.Receive(From.Node, new Core.SinglePaxos.Promise(ballot, [.. instances.Select(i => new AcceptedState(i, null))]));
        var reason = Wide(Transaction.MaxReasonLength);
        var operation = new Operation(int.MinValue, Wide(Operation.MaxManifestLength), new Value(new byte[Operation.MaxBytes]));
        var small = new Operation(int.MinValue, "", new Value(new byte[(Run.MaxBytes / Transaction.MaxParticipants) - 64]));
        var client = new ClientId(Wide(ClientId.MaxLength));
        var run = new Run(client, 1L << 60, transaction, [.. Enumerable.Repeat(small, Transaction.MaxParticipants)], TimeSpan.MaxValue);
        Assert.True(run.IsSound && operation.IsSound);
        var all = new TheoryData<string, object>
        {
            { "run", run },
            { "prepare", new Core.AtomicCommit.Prepare(transaction, operation) },
            { "vote", new ProposeVote(transaction, Vote.No, reason) },
            { "collected", new Collected(transaction, noes) },
            { "forget", new ForgetVotes(transaction, Decision.Abort, reason) },
        };
        prepares.ForEach(p => all.Add("phase 1", new PrepareVotes(transaction, p)));
        foreach (var accept in attempt.Messages().Cast<Core.SinglePaxos.Accept>())
            all.Add("phase 2", new AcceptVotes(transaction, accept));
        foreach (var part in MessageBatch.Split(noes.Select(n =>
            new AcceptedState(n.Instance, new Core.SinglePaxos.Vote(ballot, n.Value)))))
            all.Add("promise", new Core.SinglePaxos.Promise(ballot, part));
        return all;
    }

    [Theory(DisplayName = "The largest messages of a transaction with 64 long no votes should be parsed and fit into a frame")]
    [MemberData(nameof(LargestOfTransactions))]
    public void The_largest_messages_of_transactions_should_fit(string what, object largest)
    {
        var message = (IMessage)largest;

        Assert.True(Length(message) <= Frame - Envelope, $"{what} takes {Length(message)} bytes");
        Assert.Equal(message.GetType(), MessageCodec.ReadPacket(MessageCodec.Write(new Packet(From, message))).Message.GetType());
    }

    [Fact(DisplayName = "Messages for a full batch of registers with the longest names and values should be parsed and fit into a frame")]
    public void The_largest_messages_of_registers_should_fit()
    {
        var ballot = new Ballot(1L << 60, From.Node);
        var all = Enumerable.Range(1000, RegisterLimits.Standard.BatchSize)
            .Select(i => new Proposal(new InstanceId($"{i}{Wide(169)}x"), new Value(new byte[RegisterLimits.MaxValueBytes]))).ToList();
        Assert.True(RegisterLimits.IsName(all[0].Instance.Name) && !RegisterLimits.IsName(all[0].Instance.Name + "x"));
        var ids = all.Select(p => p.Instance).ToList();
        List<IMessage> messages =
        [
            .. MessageBatch.Split(all)
                .SelectMany(p => new IMessage[] { new Core.SinglePaxos.Accept(ballot, p), new Core.SinglePaxos.Chosen(p) }),
            .. MessageBatch.Split(ids).SelectMany(i => new IMessage[]
            {
                new Core.SinglePaxos.Prepare(ballot, i), new Core.SinglePaxos.Accepted(ballot, i), new GetVotes(1L << 60, i),
            }),
            .. MessageBatch.Split(all.Select(p => new AcceptedState(p.Instance, new Core.SinglePaxos.Vote(ballot, p.Value))))
                .SelectMany(s => new IMessage[] { new Core.SinglePaxos.Promise(ballot, s), new Report(1L << 60, s) }),
            .. MessageBatch.Split(ids.Select(i => new Refusal(i, ballot))).Select(r => new Core.SinglePaxos.Reject(ballot, r)),
            new Decide(new ClientId(Wide(ClientId.MaxLength)), 1L << 60, ids[0].Name, all[0].Value),
        ];

        Assert.All(messages, m =>
        {
            Assert.True(Length(m) <= Frame - Envelope, $"{m.GetType().Name} takes {Length(m)} bytes");
            MessageCodec.ReadPacket(MessageCodec.Write(new Packet(From, m)));
        });
    }

    /// <summary>The maximum number of participants, with the longest names that fit, in three-byte characters.</summary>
    private static Transaction LargestTransaction()
    {
        Transaction Of(int length) => new(new TransactionId(Wide(TransactionId.MaxLength)), long.MaxValue, CommitProtocol.PaxosCommit,
            From.Node, [.. Enumerable.Range(10, Transaction.MaxParticipants).Select(i => $"{i}{Wide(length)}")], [From.Node], 1L << 60);
        var longest = Enumerable.Range(1, 500).Select(Of).TakeWhile(t => t.IsSound).Last();
        Assert.InRange(longest.Size, Transaction.MaxBytes - (4 * Transaction.MaxParticipants), Transaction.MaxBytes);
        return longest;
    }

    private static string Wide(int length) => new('語', length);

    private static List<TMessage> Read<TMessage>(Proto.Packet.BodyOneofCase body, Func<Proto.Packet, bool> isWanted)
        where TMessage : class, IMessage
    {
        var read = new List<TMessage>();
        foreach (var (_, message) in Samples.Of(Proto.Packet.Descriptor).Where(s => ((Proto.Packet)s).BodyCase == body)
            .SelectMany(Extremes.Of).Where(extreme => isWanted((Proto.Packet)extreme.Message)))
        {
            try
            {
                if (MessageCodec.ReadPacket(message.ToByteArray()).Message is TMessage fit)
                    read.Add(fit);
            }
            catch (System.Runtime.Serialization.SerializationException)
            {
                // refused, so no node accepts it
            }
        }

        return read;
    }

    /// <summary>The size as a list element, including its tag.</summary>
    private static int LengthOf(Command command) =>
        Length(new Chosen(LogIndex.Zero, default, [command])) - Length(new Chosen(LogIndex.Zero, default, []));

    private static int LengthOf(RoleAddress from) => from.Name.Length * 3 + WireSize.Nesting + WireSize.Number;

    private static int Length(IMessage message) => MessageCodec.Write(new Serialization.Packet(From, message)).Length;
}
