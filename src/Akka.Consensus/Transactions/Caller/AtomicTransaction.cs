using System.Text;
using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Internals;
using Akka.Consensus.Transactions.Runtime;

namespace Akka.Consensus.Transactions;

/// <summary>A transaction that this process starts.</summary>
internal sealed class AtomicTransaction(ExtendedActorSystem system, AtomicCommit commit, TransactionId id, TransactionOptions options)
    : IAtomicTransaction
{
    private static readonly NodeId LongestNode = new(new string('x', NodeId.MaxLength));

    // The size of a description without its id and its participants, with the largest possible acceptors.
    private static readonly int BaseSize =
        new Transaction(new(""), 0, default, LongestNode, [], [.. Enumerable.Repeat(LongestNode, 9)], 0).Size;

    private readonly List<(string Participant, Operation Operation)> _parts = [];
    private string? _loss;
    private bool _isBegun;
    private bool _isRepeatable;

    public TransactionId Id => id;

    public InDoubt? Begun { get; private set; }

    public void Enlist(IActorRef participant, object operation)
    {
        ArgumentNullException.ThrowIfNull(participant);
        if (AkkaSharding.IsRegion(participant) && AkkaSharding.TypeNameOf(system, participant) is var type)
            throw new ArgumentException($"The shard region '{type}' is not a participant. Use EnlistEntity.", nameof(participant));
        var name = MovableParticipants.SingletonOf(system, participant) ?? ParticipantWiring.NameOf(system, participant);

        // A singleton proxy that has stopped looks like any other actor, and would be enlisted by its own path.
        if (participant.HasStopped())
            MovableParticipants.ThrowIfShuttingDown(system, $"The participant {participant.Path}");
        Add(name, operation, nameof(participant));
    }

    public void EnlistEntity(IActorRef region, string entityId, object operation)
    {
        ArgumentNullException.ThrowIfNull(region);
        ArgumentException.ThrowIfNullOrEmpty(entityId);
        ArgumentNullException.ThrowIfNull(operation);
        Add(MovableParticipants.EntityOf(system, region, entityId, operation), operation, nameof(entityId));
    }

    public void EnlistSingleton(string name, object operation)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var singleton = MovableParticipants.FindSingleton(system, name);
        if (singleton is null)
            MovableParticipants.ThrowIfShuttingDown(system, $"The singleton '{name}'");
        Add(singleton ?? throw new ArgumentException(
            $"This process has no singleton manager /user/{name}, and not exactly one proxy for it. Check the name, or pass a proxy to "
            + "Enlist.", nameof(name)), operation, nameof(name));
    }

    private void Add(string name, object operation, string parameter)
    {
        ArgumentNullException.ThrowIfNull(operation);
        RequireOpen();
        if (_parts.Exists(p => p.Participant == name))
            throw new InvalidOperationException($"{name} is enlisted already. Combine its work into one operation.");
        if (_parts.Count == Transaction.MaxParticipants)
            throw new InvalidOperationException($"A transaction may have at most {Transaction.MaxParticipants} participants.");
        if (!PlainText.IsValid(name, Transaction.MaxNameLength))
            throw new ArgumentException($"The path of a participant must have at most {Transaction.MaxNameLength} characters: {name}.",
                parameter);
        var names = _parts.Sum(p => WireSize.Of(p.Participant)) + WireSize.Of(name);
        if (BaseSize + Encoding.UTF8.GetByteCount(id.Value) + names > Transaction.MaxBytes)
            throw new ArgumentException($"The paths of the participants take more than {Transaction.MaxBytes} bytes together. "
                + "They are stored in every message.", parameter);
        var written = Operations.Write(system, operation);
        if (written.Content.Length > Operation.MaxBytes)
        {
            throw new ArgumentException($"The operation takes {written.Content.Length} bytes, and the limit is {Operation.MaxBytes}. "
                + "It is stored in journals and messages, so pass large data by reference.", nameof(operation));
        }

        if (!written.IsSound)
            throw new ArgumentException($"A manifest must have at most {Operation.MaxManifestLength} characters of valid UTF-16: "
                + $"{written.Manifest}.", nameof(operation));
        if (_parts.Sum(p => p.Operation.Size) + written.Size > Run.MaxBytes)
            throw new ArgumentException($"The operations of a transaction may take at most {Run.MaxBytes} bytes together. "
                + "They are sent in one message.", nameof(operation));
        _parts.Add((name, OperationChecks.Of(system).Inspect(operation, written, out var loss)));
        _loss ??= loss;
    }

    public async Task<TransactionOutcome> CommitAsync(TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfEqual(timeout, TimeSpan.Zero);
        var limit = Durations.Wait(timeout, nameof(timeout));
        RequireOpen();
        RequireParticipant();
        if (_loss is not null)
            throw new ArgumentException(_loss);
        _isBegun = true;
        Transaction transaction;
        try
        {
            transaction = await commit.PlaceAsync(id, [.. _parts.Select(p => p.Participant)], options, cancellationToken)
                .ConfigureAwait(false);
        }
        catch
        {
            _isBegun = false; // nothing was done, so it can be retried
            throw;
        }

        Begun = new InDoubt(transaction);
        return await commit.RunAsync(transaction, [.. _parts.Select(p => p.Operation)], limit, cancellationToken).ConfigureAwait(false);
    }

    public async Task<TransactionOutcome> ExecuteAsync(TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfEqual(timeout, TimeSpan.Zero);
        var (limit, request) = (Durations.Wait(timeout, nameof(timeout)) ?? TimeSpan.MaxValue, CreateRequest());
        if (_loss is not null)
            throw new ArgumentException(_loss);
        if (!_isRepeatable)
            RequireOpen();
        (_isBegun, _isRepeatable) = (true, request.Tag.IsRepeatable);
        try
        {
            return await commit.MeasureAsync(() => RequestTrace.RunAsync(request,
                trace => commit.ExecuteAsync(request, limit, begun => Begun = begun, trace, cancellationToken))).ConfigureAwait(false);
        }
        finally
        {
            _isBegun = Begun is not null;
            _isRepeatable &= _isBegun;
        }
    }

    public async Task<TransactionOutcome?> FindOutcomeAsync(TimeSpan timeout, CancellationToken cancellationToken = default) =>
        options.Id is null
            ? throw new InvalidOperationException("Only a transaction with your own id can be found. Set TransactionOptions.Id.")
            : await commit.FindOutcomeAsync(CreateRequest(), timeout, cancellationToken).ConfigureAwait(false);

    private CallerRequest CreateRequest()
    {
        if (options.Protocol is not (CommitProtocol.TwoPhase or CommitProtocol.PaxosCommit))
            throw new NotSupportedException($"The protocol {options.Protocol} supports only CommitAsync. Use PaxosCommit or TwoPhase.");
        RequireParticipant();
        var tag = commit.NewTag(id.Value, RequestTags.DigestOf(_parts, options.Fingerprint), isRepeatable: options.Id is not null);
        return new CallerRequest(id, tag, [.. _parts.Select(p => p.Participant)], [.. _parts.Select(p => p.Operation)], options);
    }

    private void RequireParticipant()
    {
        if (_parts.Count == 0)
            throw new InvalidOperationException("No participant is enlisted. There is nothing to commit.");
    }

    private void RequireOpen()
    {
        if (_isBegun)
            throw new InvalidOperationException($"Transaction {id} has already run. Begin another one.");
    }
}
