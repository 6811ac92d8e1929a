// Packages: Akka.Consensus, Akka.Cluster.Hosting
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Consensus.Transactions;
using Akka.Hosting;

namespace Manual;

internal static partial class Samples
{
    // sample begin
    public sealed class Bookings(IAtomicCommit commit, IRequiredActor<Show> shows, IRequiredActor<Account> accounts, TimeProvider time)
    {
        private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

        public async Task<TransactionOutcome> ReserveAsync(string requestId, string show, string customer, TimeSpan duration)
        {
            for (int round = 1; ; round++)
            {
                Seats seats = await shows.ActorRef.Ask<Seats>(new ShardingEnvelope(show, new GetSeats()), Timeout);
                int seat = Enumerable.Range(1, seats.Taken.Count + 1).First(number => !seats.Taken.ContainsKey(number));
                long price = seat <= 10 ? 20 : 10;

                IAtomicTransaction booking = commit.Begin(new() { Id = requestId, Fingerprint = "best seat" });
                booking.EnlistEntity(shows.ActorRef, show, new Reserve(seat, customer, price, time.GetUtcNow() + duration));
                booking.EnlistEntity(accounts.ActorRef, customer, new Deposit(-price));
                TransactionOutcome outcome = await booking.ExecuteAsync(Timeout);
                if (outcome is not Aborted { Value: SeatTaken } || round == 10)
                    return outcome;
            }
        }

        public async Task<TransactionOutcome> RefundAsync(string show, Expire expire)
        {
            IAtomicTransaction refund = commit.Begin();     // needs no id, because the show refuses a second refund
            refund.EnlistEntity(await shows.GetAsync(), show, expire);
            refund.EnlistEntity(await accounts.GetAsync(), expire.Reservation.Customer, new Deposit(expire.Reservation.Price));
            return await refund.ExecuteAsync(Timeout);
        }
    }
    // sample end
}
