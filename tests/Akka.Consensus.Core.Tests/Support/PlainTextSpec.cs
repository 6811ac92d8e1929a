using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Core.Tests.Support;

/// <summary>A serializer would change text that is not valid UTF-16, so such text is refused everywhere.</summary>
public sealed class PlainTextSpec
{
    private const string Half = "a\ud83d";
    private static readonly ClientId Client = new("c");

    // Not a theory: xunit would serialize the data and thereby change the strings.
    [Fact(DisplayName = "An unpaired surrogate should make text invalid, in any position")]
    public void Half_of_a_surrogate_pair_should_not_be_text()
    {
        string[] texts = ["", "lock", "ä/語", "\ud83d\ude00", "a\ud83d\ude00b"];
        string[] halves = ["\ud83d", "\ude00", "\ude00\ud83d", "\ud83d\ud83d\ude00", "\ud83d\ude00\ude00", "a\ud83db"];

        Assert.All(texts, text => Assert.True(PlainText.IsValid(text)));
        Assert.All(halves, half => Assert.False(PlainText.IsValid(half)));
    }

    [Fact(DisplayName = "Shortening a text should not split a surrogate pair, and should replace unpaired surrogates")]
    public void A_shortened_text_should_end_between_characters()
    {
        Assert.Equal("abc", PlainText.Shorten("abc", 3));
        Assert.Equal("ab", PlainText.Shorten("abc", 2));
        Assert.Equal("ab", PlainText.Shorten("ab\ud83d\ude00", 3));
        Assert.Equal("a\ufffdb", PlainText.Shorten("a\ud83db", 3));
    }

    [Fact(DisplayName = "A command or query with invalid UTF-16 in any field should be refused")]
    public void What_has_text_that_is_no_text_should_not_be_let_in()
    {
        Request[] requests =
        [
            new Acquire(Half, Waits: true),
            new Acquire("x", Waits: true) { Value = Half },
            new Acquire("x", Waits: true) { Others = [new LockDemand(Half)] },
            new Release("x", 1, default) { Note = Half },
            new Release(Half, 1, default),
            new CancelAcquire(Half, 1),
            new ForceRelease("x", default, Half),
        ];
        Assert.All(requests, request => Assert.False(new ClientCommands(Client,
            [new SessionRequest(new SessionId(1), 1, 0, request)]).IsSound, $"{request}"));

        ClientMessage[] others =
        [
            new ClientCommands(new ClientId(Half), [new OpenSession(new ClientId(Half), 1, TimeSpan.FromSeconds(1))]),
            new LockQuery(Client, 1, Half, "", IsLinearizable: true),
            new LockQuery(Client, 1, null, Half, IsLinearizable: true),
            new QueueQuery(Client, 1, Half, IsLinearizable: true),
            new EventQuery(Client, 1, null, Half, IsLinearizable: true),
            new Read(Client, 1, Half),
            new Core.AtomicCommit.Ask(Client, 1, Of(Half, "p", "n", "n")),
            new Core.AtomicCommit.Ask(Client, 1, Of("t", Half, "n", "n")),
            new Core.AtomicCommit.Ask(Client, 1, Of("t", "p", Half, "n")),
            new Core.AtomicCommit.Ask(Client, 1, Of("t", "p", "n", Half)),
            new Core.AtomicCommit.Run(Client, 1, Of("t", "p", "n", "n"), [new Operation(1, Half, new Value([]))], TimeSpan.FromSeconds(1)),
        ];
        Assert.All(others, message => Assert.False(message.IsSound, $"{message}"));
        Assert.True(new Core.AtomicCommit.Ask(Client, 1, Of("t", "p", "n", "n")).IsSound);
    }

    private static Transaction Of(string id, string participant, string coordinator, string acceptor) =>
        new(new TransactionId(id), 1, CommitProtocol.PaxosCommit, new NodeId(coordinator), [participant], [new NodeId(acceptor)],
            Serial: 1);
}
