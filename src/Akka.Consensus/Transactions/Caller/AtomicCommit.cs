using System.Collections.Immutable;
using System.Security.Cryptography;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Backpressure;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Transactions.Runtime;

namespace Akka.Consensus.Transactions;

/// <summary>Transactions for an ActorSystem that is a member of the cluster.</summary>
public sealed partial class AtomicCommit : IAtomicCommit, IExtension
{
    private const string NeedsVoters = "Transactions need embedded voters, which run in the same Akka cluster as the participants.";

    // How long another voter is preferred after the node's own voter did not answer.
    private static readonly TimeSpan PreferenceDuration = TimeSpan.FromMinutes(1);

    private readonly ExtendedActorSystem _system;
    private readonly Consensus _consensus;
    private readonly Requests _requests;
    private readonly FaultFinder _faults;
    private Preference? _preferred;

    internal AtomicCommit(ExtendedActorSystem system)
    {
        _system = system;
        _consensus = Consensus.Get(system);
        if (_consensus.Settings.IsClientOnly)
            throw new ConsensusConfigurationException($"{NeedsVoters} This process is only a client. Remove akka.consensus.client-only.");
        if (!_consensus.Settings.ContactPoints.IsEmpty)
        {
            throw new ConsensusConfigurationException($"{NeedsVoters} This process uses standalone voters. "
                + "Run voters in its own cluster, and remove akka.consensus.client.contact-points.");
        }

        if (!system.Settings.HasCluster)
        {
            throw new ConsensusConfigurationException($"{NeedsVoters} This ActorSystem has no cluster. In a test, use a node of "
                + "ConsensusTestCluster (Akka.Consensus.TestKit) instead of a local ActorSystem or a simulation. "
                + "In an application, set akka.actor.provider = cluster, and run voters in that cluster.");
        }

        _requests = Requests.Get(system);
        _state = new SharedCallerState(FetchSerialsAsync);
        _calls = ActiveTransactions.Get(system).Calls;
        _faults = new FaultFinder(_consensus);
        _lookups = new ReceiptLookups(_requests, Candidates, Settings);
        _admission = new SharedAdmission(Settings, ProbeAsync, system.WhenTerminated);
    }

    private sealed record Preference(NodeId Voter, TimeSpan Until);

    /// <summary>Returns the transactions for an ActorSystem.</summary>
    /// <exception cref="ConsensusConfigurationException">A setting below <c>akka.consensus</c> is invalid, or this process is not a member
    /// of the voters' cluster.</exception>
    public static IAtomicCommit Get(ActorSystem system) => system.WithExtension<AtomicCommit, AtomicCommitProvider>();

    /// <inheritdoc/>
    public IAtomicTransaction Begin(TransactionOptions? options = null)
    {
        options ??= new TransactionOptions();
        var id = new TransactionId(options.Id ?? Guid.NewGuid().ToString("n"));
        if (!id.IsSound)
            throw new ArgumentException($"A transaction id must have 1 to {TransactionId.MaxLength} characters of valid UTF-16.",
                nameof(options));
        if (_consensus.Setup.FindCommitRisk(options.Protocol) is { } risk)
            ParticipantProblems.Of(_system).Report(risk, degrades: false);
        return new AtomicTransaction(_system, this, id, options);
    }

    /// <inheritdoc/>
    public async Task<TransactionOutcome> ResolveAsync(InDoubt inDoubt, TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        timeout = Durations.Answer(timeout, _requests.Settings.RequestTimeout, nameof(timeout));
        try
        {
            if (inDoubt is { Request: null, Transaction: { } plain })
                return await ExplainAsync(plain, OutcomeOf(plain, await AskAsync(plain).ConfigureAwait(false)), cancellationToken)
                    .ConfigureAwait(false);
            if (_system.WhenTerminated.IsCompleted)
                throw SystemTermination.Failure;
            var (request, attempt) = (inDoubt.Request!, inDoubt.Transaction);
            var execution = NewExecution(request, timeout);
            var reply = inDoubt.OwnAbort is null ? await AskAsync(attempt!).ConfigureAwait(false) : null;
            var step = inDoubt.OwnAbort is { } own ? execution.OnAbort(Clock.Now, own) : execution.OnOutcome(Clock.Now, attempt!, reply);
            return OutcomeOf(request, await InquireAsync(request, execution, step, cancellationToken).ConfigureAwait(false)) ?? inDoubt;
        }
        catch (ConsensusUnavailableException)
        {
            return inDoubt;
        }

        Task<IReply?> AskAsync(Transaction asked) =>
            _requests.AskAsync((client, number) => QuestionsAbout(asked, new Ask(client, number, asked)), timeout, cancellationToken);
    }

    /// <summary>Runs a transaction.</summary>
    /// <param name="transaction">The transaction.</param>
    /// <param name="operations">The operation of each participant.</param>
    /// <param name="timeout">How long to wait for all votes before the transaction is aborted; null for no limit.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    internal async Task<TransactionOutcome> RunAsync(Transaction transaction, IReadOnlyList<Operation> operations,
        TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var outcome = await MeasureAsync(() => AskToRunAsync(transaction, operations, timeout, cancellationToken)).ConfigureAwait(false);
        return await ExplainAsync(transaction, outcome, cancellationToken).ConfigureAwait(false);
    }

    internal async Task<TransactionOutcome> MeasureAsync(Func<Task<TransactionOutcome>> call)
    {
        var (begun, label) = (Clock.Now, "failed");
        try
        {
            var outcome = await call().ConfigureAwait(false);
            WarnIfTooOld(outcome);
            label = outcome.Label;
            if (outcome is Aborted { Kind: AbortKind.Overloaded } refused)
                ReportOverload(refused.Reason);
            else if (outcome is InDoubt { OwnAbort: { Cause: AbortCause.Overloaded } own })
                ReportOverload(own.Reason);
            return outcome;
        }
        catch (ConsensusOverloadedException refused)
        {
            ReportOverload(refused.Message);
            throw;
        }
        catch (OperationCanceledException)
        {
            label = "cancelled";
            throw;
        }
        finally
        {
            TransactionInstruments.Ended(_consensus.Settings.Group, label, Clock.Now - begun);
        }
    }

    private void ReportOverload(string reason)
    {
        TransactionInstruments.Overloaded(_consensus.Settings.Group);
        if (LogLimit.Of(_system).TryPass("overload", subject: ""))
        {
            _system.ConsensusLog().Warning("Transactions are being refused for overload. The metric akka.consensus.transactions.overloaded "
                + "counts them. The latest reason: {0}", reason);
        }
    }

    private void WarnIfTooOld(TransactionOutcome outcome)
    {
        if (outcome is Aborted aborted && aborted.Reason.StartsWith(Abort.TooOld, StringComparison.Ordinal)
            && LogLimit.Of(_system).TryPass("expired transaction", subject: ""))
            _system.ConsensusLog().Warning("A transaction was aborted. {0}", aborted.Reason);
    }

    private async ValueTask<TransactionOutcome> ExplainAsync(Transaction transaction, TransactionOutcome outcome, CancellationToken stop)
    {
        if (outcome is not Aborted { Kind: AbortKind.Timeout }
            || await FindFaultsAsync(transaction, stop).ConfigureAwait(false) is not [var found, ..])
            return outcome;
        return Aborted.Of(found.ToAbort(transaction.Participants), transaction.Participants, value: null);
    }

    private async Task<ParticipantFault[]> FindFaultsAsync(Transaction transaction, CancellationToken stop)
    {
        // The abort is known, so a cancellation only ends the search for its cause.
        var search = _faults.FindAsync(transaction.Participants);
        await ((Task)search).WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var found = search.IsCompletedSuccessfully ? await search.ConfigureAwait(false) : [];
        if (found.Length == 0)
            return found;

        // Otherwise the coordinator repeats the abort until it finds the faults itself. The outcome does not depend on its answer.
        string[] names = [.. found.Select(fault => fault.Name)];
        Task told = _requests.AskAsync(To(transaction.Coordinator),
            (client, number) => new Ask(client, number, transaction) { NonParticipants = names }, _requests.Settings.RequestTimeout, stop);
        await told.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return found;
    }

    private async Task<TransactionOutcome> AskToRunAsync(Transaction transaction, IReadOnlyList<Operation> operations,
        TimeSpan? timeout, CancellationToken cancellationToken)
    {
        // The coordinator announces an abort within the timeout. The rest is for the messages.
        var patience = timeout + _requests.Settings.RequestTimeout ?? TimeSpan.MaxValue;
        try
        {
            var reply = await _requests.AskAsync((client, number) => QuestionsAbout(transaction,
                new Run(client, number, transaction, operations, timeout ?? TimeSpan.MaxValue)), patience, cancellationToken)
                .ConfigureAwait(false);
            return OutcomeOf(transaction, reply);
        }
        catch (Exception unanswered) when (IsUnanswered(unanswered))
        {
            // The coordinator may still have received the request, or an earlier copy of it.
            return new InDoubt(transaction);
        }
    }

    internal static bool IsUnanswered(Exception failure) =>
        failure is ConsensusOverloadedException or ConsensusUnavailableException or ObjectDisposedException;

    /// <summary>
    /// Assigns a new transaction its coordinator, its serial number and its acceptors. A voter that does not answer may have stopped
    /// permanently, or lost its journal: then another one coordinates.
    /// </summary>
    /// <exception cref="ConsensusUnavailableException">No voter is known yet, or none answers.</exception>
    /// <exception cref="ArgumentException">There are fewer voters than the options require.</exception>
    internal async Task<Transaction> PlaceAsync(TransactionId id, ImmutableArray<string> participants, TransactionOptions options,
        CancellationToken cancellationToken) => Place(id, participants, options,
            await TakeSerialAsync($"Transaction {id}", isBlock: false, cancellationToken).ConfigureAwait(false));

    private static Transaction Place(TransactionId id, ImmutableArray<string> participants, TransactionOptions options,
        SerialTaken taken) => new(id, DrawNonce(), options.Protocol, taken.Coordinator, participants,
            AcceptorsOf(options, taken.Coordinator, taken.Voters.ToImmutableArray().Sort()), taken.Serial);

    private async Task<SerialTaken> TakeSerialAsync(string subject, bool isBlock, CancellationToken cancellationToken)
    {
        var candidates = Candidates();
        var timeout = _requests.Settings.RequestTimeout;
        var reply = await _requests.AskAsync((client, number) =>
            [.. candidates.Select(c => new RequestTarget(To(c), new TakeSerial(client, number, isBlock)))], timeout, cancellationToken)
                .ConfigureAwait(false);
        var taken = reply as SerialTaken ?? throw new ConsensusUnavailableException($"{subject} was not started. "
            + $"None of the voters {string.Join(", ", candidates)} responded within {Durations.Text(timeout)}.");
        if (taken.Coordinator != candidates[0])
            _preferred = new Preference(taken.Coordinator, Clock.Now + PreferenceDuration);
        return taken;
    }

    /// <summary>
    /// Draws a secret number. Whoever knows it may send messages about the transaction, so it must not be predictable from others.
    /// </summary>
    internal static long DrawNonce()
    {
        Span<byte> drawn = stackalloc byte[sizeof(long)];
        RandomNumberGenerator.Fill(drawn);
        return BitConverter.ToInt64(drawn) & long.MaxValue;
    }

    /// <summary>
    /// The possible coordinators, in the order in which they are asked. The node's own voter is first, unless it has failed permanently or
    /// recently did not answer. On other members, any voter is first.
    /// </summary>
    private IReadOnlyList<NodeId> Candidates()
    {
        var (voters, self) = (Voters, _consensus.Settings.NodeId);
        if (_consensus.Failed.IsCompleted && voters.Length > 1)
            voters = voters.Remove(self);
        if (voters.IsEmpty)
            throw new ConsensusUnavailableException($"No voter is known yet. Check that one is running. {NeedsVoters}");
        var first = voters.IndexOf(_preferred is { } preferred && Clock.Now < preferred.Until ? preferred.Voter : self);
        if (first < 0)
            first = Random.Shared.Next(voters.Length);
        return [.. voters.Skip(first).Concat(voters.Take(first)).OrderByDescending(_consensus.Peers.IsPresent)];
    }

    private ImmutableArray<NodeId> Voters => _consensus.Peers.Voters;

    /// <summary>
    /// Asks the coordinator first. While it does not answer, the other voters are asked for the outcome. With Paxos Commit, each of them
    /// can determine it, and completes the transaction if necessary; with other protocols they ask the participants. The acceptors come
    /// first, in their order. Participants ask them in the same order, so that two nodes do not compete to complete the transaction.
    /// </summary>
    private List<RequestTarget> QuestionsAbout(Transaction transaction, TransactionRequest first)
    {
        var ask = new Ask(first.Client, first.Number, transaction);
        List<RequestTarget> questions = [new(To(transaction.Coordinator), first)];
        foreach (var voter in transaction.Acceptors.AddRange(Voters))
        {
            if (voter != transaction.Coordinator && new RequestTarget(To(voter), ask) is var question && !questions.Contains(question))
                questions.Add(question);
        }

        return questions;
    }

    /// <summary>Chooses the acceptors among all voters that the coordinator knows, since this process may not know all of them.</summary>
    internal static ImmutableArray<NodeId> AcceptorsOf(TransactionOptions options, NodeId coordinator, ImmutableArray<NodeId> voters)
    {
        if (options.Protocol != CommitProtocol.PaxosCommit)
            return [];
        var failures = options.Failures ?? (voters.Length - 1) / 2;
        if (failures < 0 || (2 * failures) + 1 > voters.Length)
        {
            throw new ArgumentException(
                $"Surviving {failures} failures requires {(2 * failures) + 1} voters, and there are {voters.Length}. Set Failures lower.",
                nameof(options));
        }

        return [.. Enumerable.Range(Math.Max(0, voters.IndexOf(coordinator)), (2 * failures) + 1).Select(i => voters[i % voters.Length])];
    }

    private static Core.RoleAddress To(NodeId coordinator) => new(Role.Coordinator, coordinator.Value);

    private TransactionOutcome OutcomeOf(Transaction transaction, Core.IReply? reply) => reply switch
    {
        Outcome { Decision: Decision.Commit } => new Committed(),
        Outcome { Decision: Decision.Abort } outcome =>
            TransactionResults.AbortOf(_system, Abort.Of(transaction, outcome), transaction.Participants),
        OutcomeForgotten => new Forgotten(transaction.Id),
        IdInUse =>
            throw new InvalidOperationException($"The id {transaction.Id} was already used for another transaction. Never reuse an id."),
        _ => new InDoubt(transaction),
    };
}

/// <summary>Creates the extension.</summary>
[System.ComponentModel.EditorBrowsable(System.ComponentModel.EditorBrowsableState.Never)]
internal sealed class AtomicCommitProvider : ExtensionIdProvider<AtomicCommit>
{
    /// <inheritdoc/>
    public override AtomicCommit CreateExtension(ExtendedActorSystem system) => new(system);
}
