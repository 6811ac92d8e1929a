using Akka.Actor;
using Akka.Consensus;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Shop;

/// <summary>The body of an order or a delivery.</summary>
internal sealed record Goods(string Article, int Quantity)
{
    public bool IsValid => Article is { Length: > 0 and <= 100 } && Article.All(char.IsAsciiLetter) && Quantity > 0;
}

/// <summary>The body of a deposit.</summary>
internal sealed record Deposit(int Coins);

/// <summary>Changes the stock and the wallets in transactions. A request takes effect once for its key, on whichever replica.</summary>
/// <remarks>
/// The status of a response, and what happens if the request is repeated with the same key within a day:
/// <code>
/// 200  done                                              gets the same answer, or 204
/// 204  done, but the figures are not available           gets 200 or 204; after 10 minutes the figures may be gone
/// 409  too few articles or coins                         gets the same answer, after 10 minutes perhaps without details
/// 400  the request is invalid                            fails again
/// 422  the customer has used the key with another body   fails again
/// 500  a participant failed                              is safe
/// 503  overload, or no voter or participant is available is safe
/// 504  no answer within OrderTimeout, 30 s by default    is safe
/// </code>
/// </remarks>
internal sealed class Orders(ActorSystem system, IRequiredActor<Ledger> ledgers, IConfiguration settings)
{
    private const long Price = 3;
    private const string InvalidGoods = "The article must have 1 to 100 letters, and the quantity must be positive.";

    private readonly TimeSpan _timeout = settings.GetValue("OrderTimeout", TimeSpan.FromSeconds(30));

    public async Task<IResult> PlaceAsync(string customer, Goods goods, HttpContext http) => goods.IsValid
        ? await ExecuteAsync(http, done => new { coins = done.ResultOf<long>(0), inStock = done.ResultOf<long>(1) },
            ($"wallet-{customer}", new Change("coins", -Price * goods.Quantity)),
            ("stock", new Change(goods.Article, -goods.Quantity)))
        : Problem(Status400BadRequest, InvalidGoods);

    public async Task<IResult> DeliverAsync(Goods goods, HttpContext http) => goods.IsValid
        ? await ExecuteAsync(http, done => new { inStock = done.ResultOf<long>(0) }, ("stock", new Change(goods.Article, goods.Quantity)))
        : Problem(Status400BadRequest, InvalidGoods);

    public async Task<IResult> DepositAsync(string customer, Deposit body, HttpContext http) => body.Coins > 0
        ? await ExecuteAsync(http, done => new { coins = done.ResultOf<long>(0) }, ($"wallet-{customer}", new Change("coins", body.Coins)))
        : Problem(Status400BadRequest, "The number of coins must be positive.");

    private static IResult Problem(int status, string detail) => Results.Problem(detail, statusCode: status);

    private async Task<IResult> ExecuteAsync(HttpContext http, Func<Committed, object> answer,
        params (string Ledger, Change Change)[] parts)
    {
        if (http.Request.Headers["Idempotency-Key"] is not [{ Length: > 0 and <= 64 } key])
            return Problem(Status400BadRequest, "Send one Idempotency-Key header of 1 to 64 characters.");

        // Two customers may choose the same key.
        IAtomicTransaction transaction = AtomicCommit.Get(system).Begin(new() { Id = $"{parts[0].Ledger}/{key}" });
        try
        {
            foreach (var (ledger, change) in parts)
                transaction.EnlistEntity(ledgers.ActorRef, ledger, change);
            return await transaction.ExecuteAsync(_timeout, http.RequestAborted) switch
            {
                Committed done => done.HasResults() ? Results.Ok(answer(done)) : Results.NoContent(),
                Aborted { Value: Shortage shortage } refused => Results.Problem(refused.Reason, statusCode: Status409Conflict,
                    extensions: [new("item", shortage.Item), new("missing", shortage.Missing)]),
                Aborted { Kind: AbortKind.Refused } refused => Problem(Status409Conflict, refused.Reason),
                Aborted { Kind: AbortKind.Overloaded } busy => Problem(Status503ServiceUnavailable, busy.Reason),
                Aborted { Kind: AbortKind.Failed } failed => Problem(Status500InternalServerError, failed.Reason),
                _ => Problem(Status504GatewayTimeout, "The request has no answer yet. Repeat it with the same Idempotency-Key."),
            };
        }
        catch (TransactionIdReusedException reused)
        {
            var outcome = reused.FirstOutcome is Committed ? "committed" : "refused";
            return Problem(Status422UnprocessableEntity, $"This Idempotency-Key was used for another request, which was {outcome}.");
        }
        catch (Exception failure) when (failure is ConsensusUnavailableException or ConsensusOverloadedException)
        {
            return Problem(Status503ServiceUnavailable, failure.Message);
        }
    }
}
