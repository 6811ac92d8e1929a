using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Inspection;
using Akka.Consensus.Serialization;
using Xunit;

namespace Akka.Consensus.Tests.Inspection;

/// <summary>How the reports of coordinators and participants become one row for each transaction.</summary>
public sealed class TransactionOverviewSpec
{
    private const string Wallet = "entity:wallet/ada";
    private const string Invoices = "singleton:/user/invoices";
    private const string WalletPath = "akka.tcp://app@one:1/system/sharding/wallet/7/ada";
    private const string InvoicesPath = "akka.tcp://app@two:2/user/invoices/singleton";
    private const string Majority = "a majority of n1, n2, n3";
    private const string Acceptors = "acceptor n1, acceptor n2, acceptor n3";
    private const string First = "order-17.0123456789abcdef";

    [Fact]
    public void Two_blocked_transactions_should_be_two_rows_that_name_no_voter()
    {
        TransactionStatus[] Voters(string id) =>
            [Coordinator(id, "n1", $"{Wallet}, {Invoices}"), Coordinator(id, "n2", Acceptors), Coordinator(id, "n3", Acceptors)];

        var lines = TransactionLines.Of(Lists(
        [
            .. Voters("order-18"), AtInvoices("order-18", "preparing"), Queued("order-18", First, age: 9),
            .. Voters(First), AtWallet(First, "in doubt", Majority), AtInvoices(First, "preparing"),
        ]));

        Assert.Equal(
        [
            "TRANSACTION                PROTOCOL      STATE      FOR   BLOCKS  AT     CAUSE",
            "order-17.0123456789abcdef  paxos-commit  preparing  3.0s  1       two:2  invoices has not voted",
            "order-18                   paxos-commit  waiting    9.0s  0       one:1  "
                + "waits for key 'ada' of wallet/ada, held by order-17; invoices has not voted",
            "Count: 2 in 3 processes",
        ], lines);
    }

    [Theory]
    [InlineData((int)QueueWaitKind.Holder, "k", 2, "waits for key 'k' of wallet/ada, held by order-17 and 2 more")]
    [InlineData((int)QueueWaitKind.Holder, null, 0, "waits for exclusive use of wallet/ada, in use by order-17")]
    [InlineData((int)QueueWaitKind.Queue, "", 0, "waits for key '' of wallet/ada, queued behind order-17")]
    [InlineData((int)QueueWaitKind.SameRequest, null, 0, "waits at wallet/ada for another attempt of its request, " + First)]
    [InlineData(99, null, 0, "waits for wallet/ada, queued behind order-17")]
    public void Each_wait_in_a_queue_should_name_its_blocker(int kind, string? key, int others, string expected) =>
        Assert.Equal(expected, CauseOf(AtWallet("t", "preparing") with { Wait = new((QueueWaitKind)kind, new(First), key, others) }));

    [Fact]
    public void Root_blockers_should_come_first_by_the_time_waited_behind_them_and_aborts_last()
    {
        var rows = TransactionOverview.Of(Lists(
            Coordinator("aborted", "n1", Wallet, "aborted") with { Age = TimeSpan.FromHours(1) }, AtInvoices("alone", "preparing"),
            AtInvoices("small", "preparing"), Queued("s1", "small", age: 5),
            AtInvoices("large", "preparing"), Queued("l1", "large", age: 2), Queued("l2", "l1", age: 4))).Transactions;

        Assert.Equal(["large", "small", "l1", "s1", "l2", "alone", "aborted"], rows.Select(row => row.Id.Value));
        Assert.Equal([2, 1, 1, 0, 0, 0, 0], rows.Select(row => row.Blocks));
        Assert.Equal(["large", "small"], rows.Where(row => row.IsRootBlocker).Select(row => row.Id.Value));
    }

    [Fact]
    public void The_members_of_a_cycle_should_be_marked_and_come_before_their_waiters()
    {
        var rows = TransactionOverview.Of(Lists(Queued("c", "a", age: 9), Queued("a", "b"), Queued("b", "a"))).Transactions;

        Assert.Equal([("a", 2, true), ("b", 2, true), ("c", 0, false)], rows.Select(row => (row.Id.Value, row.Blocks, row.IsRootBlocker)));
        Assert.Equal([true, true, false], rows.Select(row => row.Cause.Text.EndsWith("(in a cycle of waits)", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_participant_without_a_report_should_be_named_with_its_fault_if_that_is_known()
    {
        var lists = Lists(Coordinator("t", "n1", $"{Wallet}, entity:my%20seats/a, b"), Coordinator("t", "n2", Acceptors),
            AtWallet("t", "in doubt", Majority));
        Assert.Equal("my seats/a, b has not voted, or cannot be reached", CauseOf(lists));

        lists[1] = lists[1] with { Faults = [new("entity:my%20seats/a, b", "cannot recover. The row is damaged.")] };
        Assert.Equal("my seats/a, b cannot recover. The row is damaged.", CauseOf(lists));
    }

    [Fact]
    public void A_call_between_its_attempts_should_have_a_row_with_the_fault_of_its_participant_or_of_one_like_it()
    {
        var lists = Lists();
        lists[0] = lists[0] with { Calls = [Call("order-17", TransactionStatus.Waiting)] };
        Assert.Equal("waits until wallet/ada, invoices can take the request", CauseOf(lists));

        lists[1] = lists[1] with { Faults = [new("entity:wallet/eve", "cannot recover. The row is damaged.")] };
        Assert.Equal("waits until wallet/ada, invoices can take the request", CauseOf(lists));

        lists[1] = lists[1] with { Faults = [new("entity:wallet/bob", "cannot write to its journal.") { IsOfJournal = true }] };
        Assert.Equal("wallet/ada is needed, while wallet/bob cannot write to its journal.", CauseOf(lists));

        lists[2] = lists[2] with { Faults = [new(Wallet, "cannot recover.") { IsOfJournal = true }] };
        Assert.Equal("wallet/ada cannot recover.", CauseOf(lists));
    }

    [Fact]
    public void A_call_and_its_attempt_should_be_one_row_that_blames_the_voters_only_without_a_fault()
    {
        var lists = Lists(Coordinator(First, "n2", Acceptors));
        lists[0] = lists[0] with { Calls = [Call(First, TransactionStatus.Attempting)] };
        Assert.Equal($"waits for the decision of {Majority}", CauseOf(lists));

        lists[1] = lists[1] with { Faults = [new(Wallet, "cannot write to its journal.") { IsOfJournal = true }] };

        var row = Assert.Single(TransactionOverview.Of(lists).Transactions);
        Assert.Equal(("wallet/ada cannot write to its journal.", "n2:2", TimeSpan.FromMinutes(1)), (row.Cause.Text, row.Cause.At, row.Age));
    }

    [Fact]
    public void A_young_transaction_should_blame_nobody_for_a_report_that_is_not_yet_due()
    {
        var age = TimeSpan.FromSeconds(1.5);
        var lists = Lists(Coordinator("t", "n1", $"{Wallet}, {Invoices}") with { Age = age });

        Assert.Equal("in progress", CauseOf(lists));
        Assert.Equal("in progress", CauseOf(AtWallet("t", "in doubt", Majority) with { Age = age }));

        lists[1] = lists[1] with { Faults = [new(Wallet, "cannot recover. The row is damaged.")] };
        Assert.Equal("wallet/ada cannot recover. The row is damaged.", CauseOf(lists));
    }

    [Fact]
    public void A_decided_transaction_should_name_the_participants_that_have_not_confirmed()
    {
        Assert.Equal("invoices is still applying the commit; wallet/ada has not confirmed the commit",
            CauseOf(Coordinator("t", "n1", $"{Wallet}, {Invoices}", "committed"), AtInvoices("t", "finishing")));
        Assert.Equal("wallet/ada has not confirmed the abort", CauseOf(Coordinator("t", "n1", Wallet, "aborted"), Queued("t", "other")));
        Assert.Equal("invoices is still applying the decision", CauseOf(AtInvoices("t", "finishing")));
    }

    [Theory]
    [InlineData("coordinator n3", 3, "waits for the decision of coordinator n3")]
    [InlineData("coordinator n3", 2, "waits for the decision of coordinator n3, which did not respond")]
    [InlineData(Majority, 2, "waits for the decision of " + Majority)]
    [InlineData(Majority, 1, "has no quorum, because its acceptors n2, n3 did not respond")]
    public void Voters_should_be_blamed_only_if_they_did_not_respond(string awaited, int responders, string expected)
    {
        var asking = Coordinator("t", "n1", awaited == Majority ? Acceptors : $"{Wallet}, {Invoices}");

        Assert.Equal(expected, CauseOf(Lists(asking, AtWallet("t", "in doubt", awaited))[..responders]));
    }

    [Fact]
    public void Missing_and_truncated_lists_should_be_noted()
    {
        var lists = Lists(Queued("t", "unlisted"));
        lists[0] = lists[0] with { Asked = [lists[1].Process, "akka.tcp://app@gone:9"], IsTruncated = true };

        var overview = TransactionOverview.Of(lists);

        Assert.Equal("waits for key 'ada' of wallet/ada, held by unlisted", Assert.Single(overview.Transactions).Cause.Text);
        Assert.Collection(overview.Notes, note => Assert.StartsWith("No response came from gone:9,", note, StringComparison.Ordinal),
            note => Assert.StartsWith("Only the oldest transactions of n1:1 ", note, StringComparison.Ordinal));
    }

    [Fact]
    public void A_cause_should_name_few_participants_and_no_name_that_was_cut()
    {
        var awaited = string.Join(", ", Enumerable.Range(0, 64).Select(i => $"entity:seat/{i}".PadRight(98, 'x')));

        var cause = CauseOf(Coordinator("t", "n1", awaited[..TransactionStatus.MaxAwaitedLength]));

        Assert.Matches("^seat/0x+ has[^;]*; seat/1x+ has[^;]*; seat/2x+ has[^;]*; and 7 more participants$", cause);
    }

    [Theory]
    [InlineData(First, "order-17")]
    [InlineData("a.0123456789abcdef.0123456789abcdef", "a.0123456789abcdef")]
    [InlineData("v1.2", "v1.2")]
    [InlineData(".0123456789abcdef", ".0123456789abcdef")]
    public void The_id_of_a_request_should_be_that_of_its_attempt_without_the_suffix(string attempt, string request) =>
        Assert.Equal(request, TransactionCause.RequestOf(new(attempt)));

    private static string CauseOf(params TransactionStatus[] reports) => CauseOf(Lists(reports));

    private static string CauseOf(TransactionList[] lists) => Assert.Single(TransactionOverview.Of(lists).Transactions).Cause.Text;

    private static TransactionList[] Lists(params TransactionStatus[] reports) =>
        [.. Enumerable.Range(1, 3).Select(n => new TransactionList($"akka.tcp://app@n{n}:{n}", n == 1 ? reports : []) { Node = $"n{n}" })];

    private static TransactionStatus Coordinator(string id, string node, string awaited, string state = "undecided") =>
        new(new(id), CommitProtocol.PaxosCommit, $"coordinator {node}", state, TimeSpan.FromSeconds(3), awaited);

    private static TransactionStatus Call(string id, string state) =>
        new(new(id), CommitProtocol.PaxosCommit, "akka.tcp://app@n1:1", state, TimeSpan.FromMinutes(1), $"{Wallet}, {Invoices}");

    private static TransactionStatus AtWallet(string id, string state, string awaited = "the application") =>
        new(new(id), CommitProtocol.PaxosCommit, WalletPath, state, TimeSpan.FromSeconds(3), awaited) { Participant = Wallet };

    private static TransactionStatus AtInvoices(string id, string state, string awaited = "the application") =>
        AtWallet(id, state, awaited) with { Place = InvoicesPath, Participant = Invoices };

    private static TransactionStatus Queued(string id, string holder, int age = 1) =>
        AtWallet(id, "preparing") with { Age = TimeSpan.FromSeconds(age), Wait = new(QueueWaitKind.Holder, new(holder), "ada") };
}
