// Packages: Akka.Consensus
using System.Collections.Immutable;
using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;

namespace Manual;

internal static partial class Samples
{
    // sample begin
    public abstract record SeatOperation(int Seat) : IBankData;
    public sealed record Reserve(int Seat, string Customer, long Price, DateTimeOffset? Until) : SeatOperation(Seat);
    public sealed record Confirm(int Seat, string Customer) : SeatOperation(Seat);
    public sealed record Expire(Reserve Reservation) : SeatOperation(Reservation.Seat);
    public sealed record SeatTaken(int Seat) : IBankData;
    public sealed record GetSeats : IBankData;
    public sealed record Seats(ImmutableDictionary<int, Reserve> Taken) : IBankData;

    public sealed class Show(string name, Bookings bookings, TimeProvider time) : TransactionalActor<Seats>(new Seats([]))
    {
        public override string PersistenceId => $"show-{name}";

        protected override IEnumerable<string> KeysOf(object operation) => [$"seat-{((SeatOperation)operation).Seat}"];

        protected override Vote Check(Seats state, object operation, out string? reason)
        {
            reason = null;
            Reserve? present = state.Taken.GetValueOrDefault(((SeatOperation)operation).Seat);
            return operation switch
            {
                Reserve when present is not null =>
                    Refuse(new("The seat is taken.") { Value = new SeatTaken(present.Seat), IsFinal = false }, out reason),
                Confirm confirm when present?.Customer != confirm.Customer => Refuse(new("You have no reservation."), out reason),
                Expire expire when present != expire.Reservation => Refuse(new("The reservation has ended."), out reason),
                _ => Vote.Yes,
            };
        }

        protected override Seats Apply(Seats state, object operation) => new(operation switch
        {
            Reserve reserve => state.Taken.Add(reserve.Seat, reserve),
            Confirm confirm => state.Taken.SetItem(confirm.Seat, state.Taken[confirm.Seat] with { Until = null }),
            _ => state.Taken.Remove(((Expire)operation).Seat),
        });

        protected override object ResultOf(Seats state, object operation) => operation;

        protected override void OnCommitted(CommittedOperation committed)
        {
            SetTimer(((SeatOperation)committed.Operation).Seat);
            Context.System.EventStream.Publish(committed.Operation);
        }

        protected override void Recovered(IReadOnlySet<TransactionId> known)
        {
            foreach (int seat in State.Taken.Keys)
                SetTimer(seat);
        }

        protected override void OnMessage(object message)
        {
            if (message is GetSeats)
                Sender.Tell(State);
            else if (message is Expire expire)
                _ = bookings.RefundAsync(name, expire);     // never wait here for a transaction that needs this actor
        }

        private void SetTimer(int seat)
        {
            if (State.Taken.GetValueOrDefault(seat) is not { Until: { } until } reservation)
            {
                Timers.Cancel(seat);
                return;
            }

            TimeSpan delay = TimeSpan.FromSeconds(Math.Max(0, (until - time.GetUtcNow()).TotalSeconds));
            Timers.StartPeriodicTimer(seat, new Expire(reservation), delay, TimeSpan.FromMinutes(1));       // until a refund commits
        }
    }
    // sample end
}
