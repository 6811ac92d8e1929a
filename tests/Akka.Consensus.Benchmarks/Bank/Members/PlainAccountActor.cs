using Akka.Actor;
using Akka.Persistence;

namespace Akka.Consensus.Benchmarks.Bank.Members;

/// <summary>The commands of <see cref="AccountActor"/> in a plain persistent actor, with the same events and as many snapshots.</summary>
internal sealed class PlainAccountActor(string number) : UntypedPersistentActor
{
    private readonly int _snapshotInterval = Consensus.Get(Context.System).Settings.ParticipantSnapshotInterval;
    private long _balance = Load.InitialBalance;

    public override string PersistenceId { get; } = $"plain-{number}";

    protected override void OnRecover(object message) => _balance = message switch
    {
        Deposit deposit => _balance + deposit.Amount,
        SnapshotOffer offer => (long)offer.Snapshot,
        _ => _balance,
    };

    protected override void OnCommand(object message)
    {
        switch (message)
        {
            case Deposit deposit when _balance + deposit.Amount < 0:
                Sender.Tell("The balance is too low.");
                break;
            case Deposit deposit:
                Persist(deposit, OnStored);
                break;
            case string:
                Sender.Tell(_balance);
                break;
        }
    }

    private void OnStored(Deposit deposit)
    {
        _balance += deposit.Amount;
        Sender.Tell(_balance);
        if (LastSequenceNr % _snapshotInterval == 0)
            SaveSnapshot(_balance);
    }
}
