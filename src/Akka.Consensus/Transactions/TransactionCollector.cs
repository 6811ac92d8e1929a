using Akka.Actor;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Serialization;
using Akka.Consensus.Transactions.Runtime;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Transactions;

/// <summary>Asks every process of the cluster for its transactions in progress, and collects the answers for a limited time.</summary>
internal sealed class TransactionCollector(TaskCompletionSource<IReadOnlyList<TransactionList>> result, TimeSpan wait, TimeSpan patience)
    : UntypedActor, IWithTimers
{
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromMilliseconds(200);
    private static readonly RoleAddress Asking = new(Role.Client, "transactions");

    private readonly Dictionary<string, TransactionList> _answers = [];
    private readonly OutsideTransport? _outside = ClientTransports.Get(Context.System).Transport as OutsideTransport;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Timers.StartPeriodicTimer(new Again(), new Again(), TimeSpan.Zero, RepeatInterval);
        Timers.StartSingleTimer(new End(), new End(), patience);
    }

    protected override void PostStop() => result.TrySetResult([.. _answers.Values.OrderBy(a => a.Process, StringComparer.Ordinal)]);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Packet packet when _outside?.IsAuthentic(packet, Sender, Asking) == false:
                break;
            case Packet { Message: TransactionList list }:
                if (_answers.Count == 0)
                    Timers.StartSingleTimer(new End(), new End(), wait);

                // A repeat may go to another contact, and reach this process as a forwarded query.
                var asked = list.Asked.Count == 0 && _answers.TryGetValue(list.Process, out var earlier) ? earlier.Asked : list.Asked;
                _answers[list.Process] = list with { Asked = asked };
                break;
            case Again:
                Ask();
                break;
            case End:
                Context.Stop(Self);
                break;
        }
    }

    /// <summary>Asks any process, which forwards the request to all others.</summary>
    private void Ask()
    {
        var packet = new Packet(Asking, new ListTransactions());
        if (_outside is null)
            Consensus.Get(Context.System).Transactions.Tell(packet, Self);
        else
            _outside.Send($"/system/{TransactionsActor.Name}", packet, Self);
    }

    private sealed record Again;

    private sealed record End;
}

/// <summary>Lists the transactions in progress in a cluster.</summary>
internal static class TransactionLists
{
    /// <summary>Returns the transactions in progress in the processes that answer.</summary>
    /// <param name="system">A member, or a process with contact points.</param>
    /// <param name="wait">How long to wait for further answers after the first.</param>
    /// <param name="patience">How long to wait for the first answer. Without one, the result is empty.</param>
    public static async Task<IReadOnlyList<TransactionList>> AskAsync(ActorSystem system, TimeSpan wait, TimeSpan patience)
    {
        var result = new TaskCompletionSource<IReadOnlyList<TransactionList>>(TaskCreationOptions.RunContinuationsAsynchronously);
        ClientTransports.Get(system);
        system.ActorOf(Props.Create(() => new TransactionCollector(result, wait, patience)).WithDeploy(Deploy.Local));
        return await result.Task.ConfigureAwait(false);
    }
}
