namespace Akka.Consensus.Chaos.Application;

/// <summary>A transaction of the <see cref="Bank"/>. Its amounts sum to zero.</summary>
internal sealed record Transfer(Guid Id, (string Account, long Amount)[] Parts)
{
    private const int HotAccounts = 6;

    public static Transfer Between(string from, string to, long amount) => new(Guid.NewGuid(), [(from, -amount), (to, amount)]);

    /// <summary>Reads two to four accounts in any order, and mostly moves money between two of them.</summary>
    public static Transfer Draw(Random random)
    {
        var id = new byte[16];
        var accounts = Enumerable.Range(0, random.Next(2) == 0 ? HotAccounts : Bank.Accounts).ToArray();
        var amounts = new long[random.Next(2, 5)];
        amounts[0] = random.Next(10) switch { 0 => Account.PassivatingAmount, 1 => 2 * Bank.Initial, 2 or 3 => 0, _ => 1 };
        amounts[1] = -amounts[0];
        random.NextBytes(id);
        random.Shuffle(accounts);
        random.Shuffle(amounts);
        var names = Array.ConvertAll(accounts, account => account == 0 ? Bank.Treasury : $"{account}");

        // At most one row, because a transaction enlists each participant once.
        if (random.Next(4) == 0)
            names[random.Next(amounts.Length)] = TableAccounts.Numbers[random.Next(TableAccounts.Numbers.Length)];
        return new Transfer(new Guid(id), [.. names.Zip(amounts)]);
    }

    /// <summary>Derives a transfer from the clock, so that other members repeat it: at the same time, or up to a minute later.</summary>
    public static Transfer DrawShared() => Draw(new Random((int)Record.Now - (Random.Shared.Next(2) * Random.Shared.Next(60))));
}
