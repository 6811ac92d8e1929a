using System.Reflection;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Core.Tests.Leader;
using Xunit;

namespace Akka.Consensus.Core.Tests.Sessions;

/// <summary>Session ids and client names are public. Using them requires a secret that is never disclosed.</summary>
public sealed class ClientSecretSpec
{
    private static readonly ClientSecret Own = new(0x1234567890ABCDEF, 0xFEDCBA0987654321);
    private static readonly ClientSecret Anothers = new(0x1234567890ABCDEF, 0xFEDCBA0987654320);
    private static readonly ClientId Client = ClientId.Of("host/1", Own);

    private readonly SessionTable _table = new(new LockTable(TableLimits.Standard));
    private readonly Effects _effects = new();
    private readonly SessionId _session;
    private long _index;

    public ClientSecretSpec()
    {
        Apply(new OpenSession(Client, 1, TimeSpan.FromSeconds(10)) { Secret = Own });
        _session = new SessionId(_index);
        Apply(Ask(1, 0, new Acquire("x", Waits: false), Own));
    }

    [Fact]
    public void A_session_should_not_be_closed_by_another_client()
    {
        Assert.Empty(Apply(new CloseSession(Client, _session) { Secret = Anothers }));
        Assert.Empty(Apply(new CloseSession(new ClientId("other"), _session)));
        Assert.NotNull(_table.Find(_session));

        Apply(new CloseSession(Client, _session) { Secret = Own });
        Assert.Null(_table.Find(_session));
    }

    [Fact]
    public void A_backup_should_not_contain_the_secret()
    {
        var (writer, restored) = (new StateWriter { IsForBackup = true }, new SessionTable(new LockTable(TableLimits.Standard)));

        _table.Write(writer);
        restored.Read(new LogIndex(_index), new StateReader(writer.ToArray()));

        Assert.True(Assert.Single(restored.Watched().OfType<WatchedSession>()).Secret.IsNone);
    }

    [Fact]
    public void A_request_of_another_client_should_neither_be_carried_out_nor_answered()
    {
        Assert.Empty(Apply(Ask(2, 0, new Release("x", 1, _table.Locks.View("x", "").Single().Token), Anothers)));

        Assert.Single(_table.Locks.HoldersOf("x"));
        Assert.IsType<Released>(Answer(Apply(Ask(2, 0, new Release("x", 1, _table.Locks.View("x", "").Single().Token), Own))));
    }

    [Fact]
    public void Another_client_should_not_make_a_session_forget_its_answers()
    {
        Apply(Ask(5, long.MaxValue, new Acquire("y", Waits: false), Anothers));

        Assert.IsType<Granted>(Answer(Apply(Ask(1, 0, new Acquire("x", Waits: false), Own))));
    }

    [Fact]
    public void A_snapshot_should_keep_the_secret()
    {
        var writer = new StateWriter();
        _table.Write(writer);
        _table.Read(new StateReader(writer.ToArray()));

        Assert.Empty(Apply(Ask(1, 0, new Acquire("x", Waits: false), Anothers)));
        Assert.IsType<Granted>(Answer(Apply(Ask(1, 0, new Acquire("x", Waits: false), Own))));
    }

    [Fact]
    public void A_keep_alive_of_another_client_should_neither_count_nor_be_answered()
    {
        var node = new LeaderRoleOfThree();
        node.Establish();
        node.Receive(RoleAddress.Learner(LeaderRoleOfThree.Members[0]), new Applied(new LogIndex(0), IsWhole: true, _table.Watched()));

        Assert.DoesNotContain(Keep(node, Anothers), e => e.Message is KeepAliveAnswer or SessionEnded or AnswerClient);
        Assert.Contains(Keep(node, Own), e => e.Message is KeepAliveAnswer);
    }

    [Fact]
    public void What_another_asks_in_a_clients_name_should_not_stand_in_for_what_the_client_asks()
    {
        var node = new LeaderRoleOfThree();
        node.Establish();
        foreach (var secret in new[] { Anothers, Own })
            node.Role.Requests.Propose(Ask(7, 0, new Acquire("z", Waits: false), secret));

        Assert.Equal(2, node.Role.Requests.Count);
    }

    [Fact]
    public void A_clients_name_should_be_its_own()
    {
        Assert.True(new StatusQuery(Client, 1) { Secret = Own }.IsSound);
        Assert.False(new StatusQuery(Client, 1) { Secret = Anothers }.IsSound);
        Assert.False(new StatusQuery(Client, 1).IsSound);
        Assert.True(new StatusQuery(new ClientId("of/anybody"), 1).IsSound);
        Assert.True(Client.IsSound);
    }

    [Fact]
    public void A_client_should_show_its_secret_with_all_that_it_sends()
    {
        var settings = new ClientSettings();
        var client = new LockClient(Client, Own, settings, new Backoff(settings, seed: 1));
        client.Acquire(TimeSpan.Zero, 1, new Acquire("x", Waits: true), new AcquireTerms(), _effects);
        client.Flush(TimeSpan.Zero, _effects);
        client.Receive(TimeSpan.Zero, RoleAddress.Learner(new NodeId("a")), new SessionOpened(_session, 1), _effects);
        client.Ask(TimeSpan.Zero, new LockQuery(default, 1, null, "", IsLinearizable: true), TimeSpan.FromSeconds(9), _effects);
        client.QueryStatus(TimeSpan.Zero, 2, TimeSpan.FromSeconds(9), _effects);
        client.Flush(TimeSpan.FromSeconds(2), _effects);
        client.Close(TimeSpan.FromSeconds(2), _effects);
        client.Flush(TimeSpan.FromSeconds(2), _effects);

        var sent = _effects.Items.Select(e => e.Message).OfType<ClientMessage>().ToList();
        Assert.Equal([nameof(ClientCommands), nameof(KeepAlive), nameof(LockQuery), nameof(StatusQuery)],
            sent.Select(m => m.GetType().Name).Distinct().Order());
        Assert.All(sent, m => Assert.True(m.IsSound && m.Secret.Matches(Own)));
        var commands = sent.OfType<ClientCommands>().SelectMany(c => c.Commands).ToList();
        Assert.Equal([nameof(CloseSession), nameof(OpenSession), nameof(SessionRequest)],
            commands.Select(c => c.GetType().Name).Distinct().Order());
        Assert.All(commands, c => Assert.True(SecretOf(c).Matches(Own)));
    }

    [Fact]
    public void No_text_should_tell_the_secret()
    {
        object[] said =
        [
            Own, new OpenSession(Client, 1, TimeSpan.FromSeconds(1)) { Secret = Own }, new CloseSession(Client, _session) { Secret = Own },
            Ask(1, 0, new Acquire("x", Waits: false), Own), new KeepAlive(Client, _session, 1,
                []) { Secret = Own }, _table.WatchedSessions.Single(), Client,
        ];

        foreach (var text in said.Select(s => s.ToString()!))
        {
            Assert.DoesNotContain(Own.High.ToString(System.Globalization.CultureInfo.InvariantCulture), text, StringComparison.Ordinal);
            Assert.DoesNotContain(Own.High.ToString("x16", System.Globalization.CultureInfo.InvariantCulture), text,
                StringComparison.OrdinalIgnoreCase);
        }
    }

    /// <summary>Scans all types by reflection, so that a new answer or view is covered too.</summary>
    [Fact]
    public void Nothing_that_a_client_or_an_application_is_told_should_have_room_for_a_secret()
    {
        var core = typeof(SessionTable).Assembly.GetTypes();
        Type[] toClients =
        [
            .. core.Where(t => !t.IsAbstract && !t.IsAssignableTo(typeof(ClientMessage))
                && (t.IsAssignableTo(typeof(IQueryAnswer)) || t.IsAssignableTo(typeof(IReply)) || t.IsAssignableTo(typeof(IOutcome)))),
            typeof(SessionOpened), typeof(SessionRefused), typeof(SessionEnded), typeof(SessionAnswers), typeof(KeepAliveAnswer),
                typeof(Unavailable),
            typeof(Overloaded), typeof(SessionView), typeof(LockEvent), typeof(ClaimView),
        ];

        Assert.All(toClients, type => Assert.DoesNotContain(typeof(ClientSecret), Within(type, [])));
        Assert.Contains(typeof(ClientSecret), Within(typeof(Chosen), []).Concat(Within(typeof(WatchedSession), [])));
    }

    private static HashSet<Type> Within(Type type, HashSet<Type> seen)
    {
        if (!seen.Add(type))
            return seen;
        foreach (var part in type.IsGenericType ? type.GetGenericArguments() : [])
            Within(part, seen);
        if (type.IsArray)
            Within(type.GetElementType()!, seen);
        if (type.Assembly == typeof(SessionTable).Assembly)
        {
            foreach (var property in type.GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic))
                Within(property.PropertyType, seen);
        }

        return seen;
    }

    private static ClientSecret SecretOf(Command command) => command switch
    {
        OpenSession open => open.Secret,
        CloseSession close => close.Secret,
        SessionRequest request => request.Secret,
        _ => default,
    };

    private static Answer Answer(IEnumerable<IMessage> told) => told.OfType<SessionAnswers>().Single().Items.Single().Answer;

    private List<Effect> Keep(LeaderRoleOfThree node, ClientSecret secret)
    {
        node.Receive(RoleAddress.Client(Client), new KeepAlive(Client, _session, 1, []) { Secret = secret });
        node.Accept(LeaderRoleOfThree.Members[1], 0);
        return node.Accept(LeaderRoleOfThree.Members[2], 0);
    }

    private SessionRequest Ask(long sequence, long acknowledged, Request body, ClientSecret secret) =>
        new(_session, sequence, acknowledged, body) { Secret = secret };

    private List<IMessage> Apply(Command command)
    {
        _effects.Clear();
        _table.Apply(new LogIndex(++_index), command, _effects);
        _table.Answer(_effects);
        var told = _effects.Items.Select(e => e.Message!).ToList();
        _effects.Clear();
        return told;
    }
}
