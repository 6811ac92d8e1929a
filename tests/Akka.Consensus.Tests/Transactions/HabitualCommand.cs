namespace Akka.Consensus.Tests.Transactions;

/// <summary>Where the former class applied an event. A conversion should remove that line, and here it often has not.</summary>
internal enum Applier
{
    OnlyTheFormerCallback,
    Callback,
    LastCallback,
    HandlerAtFirst,
    HandlerBeforePersist,
    HandlerAfterPersist,
    BeforeRunCommand,
}

/// <summary>How a command stores several events.</summary>
internal enum Batching
{
    PersistAll,
    PersistEach,
    PersistInCallback,
}

/// <summary>What else a command does with its state.</summary>
[Flags]
internal enum Habits
{
    None = 0,
    HandlerDropsExpired = 1,
    HandlerStoresNote = 2,
    CallbackClearsOutbox = 4,
    CallbackResetsCounter = 8,
    CallbackSaves = 16,
    CallbackReadsTotal = 32,
}

/// <summary>A command handler with the habits of persistent actors that have a mutable state.</summary>
internal sealed record HabitualCommand(int[] Amounts, Applier Applier, Batching Batching, Habits Habits)
{
    /// <summary>Why the converted actor may differ from the plain one, and must warn; null if both must agree.</summary>
    public string? Difference => Amounts is [] ? null : Applier switch
    {
        Applier.BeforeRunCommand => "A change before RunCommand may have nothing to do with the command.",
        Applier.HandlerAtFirst when Amounts.Length > 1 && Batching == Batching.PersistInCallback =>
            "A handler applies an event that only a callback stores.",
        Applier.Callback or Applier.LastCallback when Has(Habits.CallbackReadsTotal) =>
            "A callback reads the state before its repeat is undone.",
        Applier.Callback or Applier.LastCallback when ChangesInCallback => "A callback mixes its repeat with another change.",
        Applier.HandlerAtFirst or Applier.HandlerBeforePersist when ChangesInHandler || MixesInCallback =>
            "A handler mixes its repeat with another change.",
        Applier.HandlerBeforePersist when NestsEqualEvents =>
            "A callback applies the next event, which equals its own. It counts once, but the rest of that callback does not see it.",
        _ => null,
    };

    /// <summary>Whether the converted handler is as the guide asks, so that it must cause no warning.</summary>
    public bool IsClean => Applier == Applier.OnlyTheFormerCallback && (Habits & ~(Habits.CallbackSaves | Habits.CallbackReadsTotal)) == 0;

    private bool ChangesInHandler => Has(Habits.HandlerDropsExpired | Habits.HandlerStoresNote);

    private bool ChangesInCallback => Has(Habits.CallbackClearsOutbox | Habits.CallbackResetsCounter);

    private bool NestsEqualEvents =>
        Batching == Batching.PersistInCallback && Amounts.Zip(Amounts[1..]).Any(two => two.First == two.Second);

    // Such a callback is also the handler of the next event.
    private bool MixesInCallback => Batching == Batching.PersistInCallback && Amounts.Length > 1 && ChangesInCallback;

    /// <summary>Replies with all that the handler and its callbacks have seen, and with the number of their snapshots.</summary>
    public void Run(IWallet wallet, int hour)
    {
        var events = Amounts.Select(amount => new Spent(hour, $"article-{amount % 3}", amount)).ToArray();
        var (seen, stored, snapshots) = (new List<string>(), 0, 0);
        if (Applier == Applier.BeforeRunCommand)
            Array.ForEach(events, Apply);
        wallet.Handle(Decide);

        void Decide()
        {
            if (Has(Habits.HandlerDropsExpired))
                wallet.Purse.DropExpired(hour);
            if (Has(Habits.HandlerStoresNote))
                wallet.Purse.Note = hour;

            // With an event that is applied but not yet stored, the snapshot would be wrong in any actor.
            if (Has(Habits.HandlerStoresNote) && (events is [] || Applier != Applier.BeforeRunCommand))
                Save();
            if (Applier == Applier.HandlerAtFirst)
                Array.ForEach(events, Apply);
            if (events is [])
                Reply();
            else if (Batching == Batching.PersistAll)
                Store(events);
            else
                Array.ForEach(Batching == Batching.PersistEach ? events : events[..1], spent => Store([spent]));
        }

        void Store(Spent[] batch)
        {
            if (Applier == Applier.HandlerBeforePersist)
                Array.ForEach(batch, Apply);
            wallet.Store(batch, OnStored);
            if (Applier == Applier.HandlerAfterPersist)
                Array.ForEach(batch, Apply);
            seen.Add(Applier is Applier.Callback or Applier.LastCallback ? "stored" : $"stored at {wallet.Purse.Total}");
        }

        void OnStored(Spent spent)
        {
            var isLast = ++stored == events.Length;
            if (Applier == Applier.Callback || (Applier == Applier.OnlyTheFormerCallback && !wallet.IsConverted))
                Apply(spent);
            if (Applier == Applier.LastCallback && isLast)
                Array.ForEach(events, Apply);
            if (Has(Habits.CallbackReadsTotal))
                seen.Add($"total {wallet.Purse.Total}");
            if (Has(Habits.CallbackClearsOutbox))
                Pay();
            if (isLast || Applier is Applier.OnlyTheFormerCallback or Applier.Callback)
                SaveIfDue();
            if (isLast)
                Reply();
            else if (Batching == Batching.PersistInCallback)
                Store([events[stored]]);
        }

        void Pay()
        {
            seen.Add($"paid {string.Join(' ', wallet.Purse.Outbox)}");
            wallet.Purse.Outbox.Clear();
        }

        void SaveIfDue()
        {
            var resets = Has(Habits.CallbackResetsCounter) && wallet.Purse.SinceSnapshot >= 2;
            if (resets)
                wallet.Purse.SinceSnapshot = 0;
            if (resets || (Has(Habits.CallbackSaves) && stored % 2 == 1))
                Save();
        }

        // The store serializes it later, on another thread.
        void Save()
        {
            snapshots++;
            wallet.SaveSnapshot(wallet.Purse.Copy());
        }

        void Apply(Spent spent) => wallet.Purse.Add(spent);

        void Reply() => wallet.Reply(new Response(string.Join(", ", seen), snapshots));
    }

    public override string ToString() => $"[{string.Join(' ', Amounts)}] {Applier} {Batching} ({Habits})";

    private bool Has(Habits any) => (Habits & any) != 0;

    internal sealed record Response(string Seen, int Snapshots);
}
