namespace Akka.Consensus.Tests.Transactions;

/// <summary>How a command stores several events.</summary>
internal enum Batching
{
    PersistAll,
    PersistEach,
    PersistInCallback,
}

/// <summary>What else a command does.</summary>
[Flags]
internal enum Habits
{
    None = 0,
    HandlerSaves = 1,
    HandlerReads = 2,
    CallbackSaves = 4,
    CallbackReads = 8,
    LastCallbackAudits = 16,
}

/// <summary>A command handler with the habits of persistent actors.</summary>
internal sealed record HabitualCommand(int[] Amounts, Batching Batching = default, Habits Habits = default)
{
    /// <summary>Replies with all that the handler and its callbacks have seen, and with the number of their snapshots.</summary>
    public void Run(IWallet wallet, int hour)
    {
        var events = Array.ConvertAll(Amounts, amount => new Spent(hour, amount));
        var (seen, stored, snapshots) = (new List<string>(), 0, 0);
        wallet.Handle(() =>
        {
            if (events is [])
                Reply();
            else if (Batching == Batching.PersistAll)
                Store(events);
            else
                Array.ForEach(Batching == Batching.PersistEach ? events : events[..1], spent => Store([spent]));
        });

        void Store(Spent[] batch)
        {
            wallet.Store(batch, OnStored);
            Act(Habits.HandlerReads, Habits.HandlerSaves);
        }

        void OnStored()
        {
            Act(Habits.CallbackReads, Habits.CallbackSaves);
            if (++stored == events.Length && Habits.HasFlag(Habits.LastCallbackAudits))
                wallet.Audit(Reply);
            else if (stored == events.Length)
                Reply();
            else if (Batching == Batching.PersistInCallback)
                Store([events[stored]]);
        }

        void Act(Habits reads, Habits saves)
        {
            if (Habits.HasFlag(reads))
                seen.Add(wallet.Describe());
            if (!Habits.HasFlag(saves))
                return;
            snapshots++;
            wallet.Save();
        }

        void Reply() => wallet.Reply(new Response(string.Join(", ", seen), snapshots));
    }

    public override string ToString() => $"[{string.Join(' ', Amounts)}] {Batching} ({Habits})";

    internal sealed record Response(string Seen, int Snapshots);
}
