using System.Net;
using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Hosting;
using Akka.Consensus.Inspection;
using Akka.Consensus.TestKit;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Transactions;

/// <summary>What the palette, the CLI and the console show of requests that wait for another one, whose participant is slow.</summary>
[Trait("Tier", "gate")]
public sealed class BlockedTransactionSpec
{
    private const string Settings = """
        akka.persistence.journal.plugin = akka.persistence.journal.test-cluster
        akka.cluster.sharding { retry-interval = 200ms, distributed-data.durable.keys = [] }
        """;

    private const string Markup = "<img src=x>";
    private const string Waits = "waits for key 'ada' of wallet/ada, held by order-17";

    private static readonly string HostileKey = $"{Markup}\u001b[2J\n".PadRight(100_000, 'k');
    private static readonly string WaitsForHostileKey = $"waits for key '{HostileKey[..100]}...' of wallet/ada, held by order-17";

    [Fact]
    public async Task Each_view_should_show_the_root_blocker_first_and_the_key_for_which_the_others_wait()
    {
        await using var cluster = await ConsensusTestCluster.StartAsync(new()
        {
            ConfigureAkka = (_, akka) => akka.AddHocon(Settings, HoconAddMode.Prepend).WithShardRegion<Wallet>("wallet",
                id => Props.Create<Wallet>(id), HashCodeMessageExtractor.Create(10, _ => null),
                new() { StateStoreMode = StateStoreMode.DData }),
        });
        var nodes = cluster.Roles.Select(role => cluster[role]).ToList();
        var (commands, voted) = (new ConsensusCommands(nodes[2].Locks), new TaskCompletionSource<Vote>());
        var invoices = nodes[0].System.ActorOf(Props.Create<Invoices>(voted.Task), "invoices");
        await ActorRegistry.For(nodes[0].System).Get<Wallet>().Ask(new ShardingEnvelope("ada", new Identify(1)), Patience);

        var first = Begin(nodes[0], "order-17", "ada hostile");
        first.Enlist(invoices, "invoice");
        List<Task<TransactionOutcome>> calls = [first.ExecuteAsync(3 * Patience)];
        await UntilAsync(async () => (await commands.RunAsync("transactions", ["details"])).Any(line => Has(line, "in doubt")));
        calls.Add(Begin(nodes[1], "order-18", "ada").ExecuteAsync(3 * Patience));
        calls.Add(Begin(nodes[2], Markup, "hostile").ExecuteAsync(3 * Patience));

        IReadOnlyList<string> lines = [];
        await UntilAsync(async () => (lines = await commands.RunAsync("transactions")) is [_, _, _, _, "Count: 3 in 3 processes"]
            && lines.Count(line => Has(line, "held by")) == 2, () => string.Join('\n', lines));
        var address = Cluster.Cluster.Get(nodes[0].System).SelfAddress;
        var host = $"{address.Host}:{address.Port}";
        Assert.Matches($@"^order-17\.[0-9a-f]{{16}} +paxos-commit +preparing +\S+ +2 +{host} +invoices has not voted$", lines[1]);
        Assert.Single(lines, line => Has(line, "order-18.") && line.EndsWith(Waits, StringComparison.Ordinal));
        Assert.Single(lines, line => line.EndsWith(Printed(WaitsForHostileKey), StringComparison.Ordinal));
        await AssertCliAsync(host);
        await AssertConsoleAsync(nodes[1], id: lines[1].Split(' ')[0]);

        voted.SetResult(Vote.Yes);
        Assert.All(await Task.WhenAll(calls), outcome => Assert.IsType<Committed>(outcome));
        await UntilAsync(async () => await commands.RunAsync("transactions") is [_, "Count: 0 in 3 processes"]);
    }

    [Fact]
    public async Task A_voter_that_does_not_respond_should_be_named()
    {
        await using var cluster = await ConsensusTestCluster.StartAsync(new());
        var (commands, lost) = (new ConsensusCommands(cluster[cluster.Roles[0]].Locks), cluster[cluster.Roles[2]]);
        var address = Cluster.Cluster.Get(lost.System).SelfAddress;

        await cluster.Conductor.ExitAsync(lost.Role);

        await UntilAsync(async () => await commands.RunAsync("transactions") is [_, "Count: 0 in 2 processes", var note]
            && Has(note, $"No response came from {address.Host}:{address.Port},"));
    }

    private static async Task AssertCliAsync(string contact)
    {
        // On a busy machine, a node can miss one reading.
        Ended ended = default!;
        await UntilAsync(async () => (ended = await Tool.RunAsync(["transactions", "--json", "--contact", contact])).ExitCode == 0
            && Has(ended.Output, "\"notes\":[]"), () => $"{ended}");

        var json = JsonNode.Parse(ended.Output)!;
        var summaries = json["summaries"]!.AsArray();
        Assert.Equal(("order-17", true), ((string)summaries[0]!["request"]!, (bool)summaries[0]!["rootBlocker"]!));
        var hostile = Assert.Single(summaries, summary => (string)summary!["request"]! == Markup)!;
        Assert.Equal((WaitsForHostileKey, (string)summaries[0]!["id"]!), ((string)hostile["cause"]!, (string)hostile["blockedBy"]![0]!));
        Assert.Equal((int)json["count"]!, json["transactions"]!.AsArray().Count);
        Assert.Contains(json["transactions"]!.AsArray(), report => (string)report!["state"]! == "in doubt");
    }

    private static async Task AssertConsoleAsync(TestNode node, string id)
    {
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { EnvironmentName = "Production" });
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(node.System);
        await using var app = builder.Build();
        app.MapConsensusConsole().AllowAnonymous();
        await app.StartAsync();
        using var client = new HttpClient();

        var page = await UntilPageAsync("", WebUtility.HtmlEncode(Waits), WebUtility.HtmlEncode(Printed(WaitsForHostileKey)),
            "root blocker", "invoices has not voted");
        Assert.Equal(4, page.Split("<tr>").Length - 1);
        Assert.DoesNotContain(Markup, page, StringComparison.Ordinal);
        await UntilPageAsync($"?id={id}", "in doubt", "/user/invoices", "coordinator ");
        Assert.DoesNotContain(Markup, await UntilPageAsync($"?id={Uri.EscapeDataString(Markup)}", "is not in progress"),
            StringComparison.Ordinal);
        var reports = JsonNode.Parse(await UntilPageAsync("?format=json", "in doubt"))!["value"]!.AsArray();
        Assert.Equal(["id", "protocol", "state", "age", "place", "awaited", "cause"], reports[0]!.AsObject().Select(field => field.Key));

        async Task<string> UntilPageAsync(string query, params string[] texts)
        {
            var (url, found) = (new Uri($"{app.Urls.First()}/consensus/transactions{query}"), "");
            await UntilAsync(async () => (found = await client.GetStringAsync(url)) is var read && texts.All(text => Has(read, text)),
                () => found);
            return found;
        }
    }

    private static IAtomicTransaction Begin(TestNode node, string id, string keys)
    {
        var transaction = AtomicCommit.Get(node.System).Begin(new() { Id = id, Protocol = CommitProtocol.PaxosCommit });
        transaction.EnlistEntity(ActorRegistry.For(node.System).Get<Wallet>(), "ada", keys);
        return transaction;
    }

    private static bool Has(string text, string part) => text.Contains(part, StringComparison.Ordinal);

    private static string Printed(string text) => text.Replace('\u001b', '\uFFFD').Replace('\n', '\uFFFD');

    private sealed class Wallet(string id) : TransactionalActor<int>(0)
    {
        public override string PersistenceId => $"wallet-{id}";

        protected override IEnumerable<string> KeysOf(object operation) =>
            ((string)operation).Split(' ').Select(key => key == "hostile" ? HostileKey : key);

        protected override Vote Check(int state, object operation, out string? reason)
        {
            reason = null;
            return Vote.Yes;
        }

        protected override int Apply(int state, object operation) => state + 1;

        protected override void OnMessage(object message) => Unhandled(message);
    }

    private sealed class Invoices(Task<Vote> slowVote) : ParticipantActor
    {
        public override string PersistenceId => "invoices";

        protected override void Prepare(TransactionId id, object operation) => InBackground(() => slowVote, vote => CastVote(id, vote));

        protected override void Finish(TransactionId id, object operation, Decision decision) => Finished(id);

        protected override void OnMessage(object message) => Unhandled(message);
    }
}
